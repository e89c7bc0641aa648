package dev.steppe.client.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.base.Api;
import java.util.ArrayList;
import java.util.List;

/**
 * An allocation's place in its own network. A text is empty if there is no such thing.
 *
 * @param interfaceName inside the allocation
 * @param address IPv4
 */
@Api
public record NetworkStatus(String interfaceName, String address, String addressIpv6) {
    /** The status of an allocation without an address of its own. */
    public static final NetworkStatus NONE = new NetworkStatus("", "", "");

    /** The first address of each family that the result of a CNI plugin assigns inside the namespace. */
    static NetworkStatus ofResult(JsonNode result, String defaultInterface) {
        List<JsonNode> assigned = new ArrayList<>();
        result.path("ips").forEach(assigned::add);
        assigned.addAll(List.of(result.path("ip4"), result.path("ip6"))); // Before version 0.3.0 of CNI.
        NetworkStatus status = NONE;
        for (JsonNode ip : assigned) {
            String cidr = ip.path("address").asText(ip.path("ip").asText());
            JsonNode device =
                    result.path("interfaces").path(ip.path("interface").asInt(-1));
            if (!cidr.isEmpty()
                    && (device.isMissingNode()
                            || !device.path("sandbox").asText().isEmpty())) {
                status = status.with(device.path("name").asText(defaultInterface), cidr.split("/", 2)[0]);
            }
        }
        return status;
    }

    /** The same with {@code ip}, unless it has an address of that family. */
    public NetworkStatus with(String device, String ip) {
        boolean isIpv6 = ip.contains(":");
        return new NetworkStatus(
                interfaceName.isEmpty() ? device : interfaceName,
                address.isEmpty() && !isIpv6 ? ip : address,
                addressIpv6.isEmpty() && isIpv6 ? ip : addressIpv6);
    }

    /** The IPv4 address, else the IPv6 address. */
    public String preferredAddress() {
        return address.isEmpty() ? addressIpv6 : address;
    }
}
