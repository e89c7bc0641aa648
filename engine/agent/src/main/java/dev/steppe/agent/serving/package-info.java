/**
 * What happens to a request before its route handles it?
 *
 * <p>{@link dev.steppe.agent.serving.ApiServer} serves the regions of one process. It checks certificates and tokens,
 * forwards requests to other agents, waits until the state is current enough, carries out a repeated write once, and
 * hands the request to a pool of workers. It owns these pools and the caches of tokens. Not here: the transport
 * ({@code agent.http}), and what each route does ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.serving;

import org.jspecify.annotations.NullMarked;
