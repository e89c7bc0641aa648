/**
 * How does a test control a production member in a process of its own?
 *
 * <p>{@link MemberMain} runs the member with mutual TLS and real files, and {@link RequestHandler} answers requests
 * over pipes. Members dial each other through the proxies of their parent ({@link ProxyingTransport}). The state
 * machine takes snapshots all the time ({@link KeyedMachine}). {@link Flaw} lists known bugs that can be enabled. Not
 * here: starting and checking members ({@code realgroup}).
 */
package dev.steppe.realgroup.member;
