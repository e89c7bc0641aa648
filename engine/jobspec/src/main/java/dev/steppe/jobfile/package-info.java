/**
 * Which job does a file on a user's machine describe?
 *
 * <p>{@link dev.steppe.jobfile.JobFileReader} reads files in HCL and JSON. A job in HCL is translated to Nomad's JSON
 * format, whose reader ({@code jobspec}) then checks it, so both forms have the same meaning. Owned by the calling
 * thread. Not here: the language itself ({@code hcl}).
 */
@Api
@NullMarked
package dev.steppe.jobfile;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
