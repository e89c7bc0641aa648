/**
 * How is the key of the variables replaced, and which key does the stored data need?
 *
 * <p>Each server owns its key file, and the first key of that file encrypts. No key is ever in the log.
 * {@link dev.steppe.agent.rekey.KeyFiles} changes the files of all servers for an operator, and
 * {@link dev.steppe.agent.rekey.KeyWatch} lets the leader encrypt the data again once the files agree, however they
 * were changed. Not here: the file and the cipher ({@code agent.variable}), and the routes ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.rekey;

import org.jspecify.annotations.NullMarked;
