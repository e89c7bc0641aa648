package dev.steppe.api;

/**
 * A voting server of another region, as one server of this region knows it.
 *
 * @param address where it accepts requests, {@code HOST:PORT}: the port after that of its log
 * @param httpAddress where it has the HTTP API; empty if it has none, or if that is not known
 * @param isConnected whether a link with it is up
 */
public record RegionMember(int memberId, String address, String httpAddress, boolean isConnected) {}
