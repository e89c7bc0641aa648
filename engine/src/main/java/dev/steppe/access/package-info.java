/**
 * Who may do what? Every entrance names the sender of a request as a {@link dev.steppe.access.Principal}, and the
 * {@link dev.steppe.access.Authorizer} decides. A request that is on no allow-list is refused.
 *
 * <p>Not here: verification of certificates ({@code transport.tls}), and rules about the state, which hold whoever
 * sends the request ({@code fsm}).
 */
@NullMarked
package dev.steppe.access;

import org.jspecify.annotations.NullMarked;
