package dev.steppe.ip;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Selects addresses of a machine in the notation of go-sockaddr, such as <code>{{ GetPrivateIP }}</code> or <code>
 * {{ GetAllInterfaces | include "network" "10.0.0.0/8" | attr "address" }}</code>. An action is a source, then filters,
 * then {@code attr} or {@code join}; a source whose name ends with {@code IP} or {@code IPs} stands alone.
 */
public final class AddressTemplate {
    private static final int MAX_CHARS = 1_000;
    /** The default route first, IPv4 before IPv6, small networks before large ones. */
    private static final Comparator<InterfaceAddress> PREFERRED =
            order("default").thenComparing(order("type")).thenComparing(order("size"));

    private final List<InterfaceAddress> machine;

    /** Templates that select from the addresses {@code machine}. */
    public AddressTemplate(List<InterfaceAddress> machine) {
        this.machine = List.copyOf(machine);
    }

    /** {@code text} with each action replaced. An action that selects nothing is a fault. */
    public String render(String text) throws AddressFault {
        StringBuilder rendered = new StringBuilder();
        int done = 0;
        for (int open = text.indexOf("{{"); open >= 0; open = text.indexOf("{{", done)) {
            int close = text.indexOf("}}", open);
            if (close < 0 || text.length() > MAX_CHARS) {
                throw new AddressFault(close < 0 ? "has {{ without }}" : "is longer than " + MAX_CHARS + " characters");
            }
            String action = text.substring(open + 2, close);
            String before = text.substring(done, open);
            String value = evaluate(pipeline(action));
            if (value.isEmpty()) {
                throw new AddressFault("has {{" + action + "}}, which selects no address of this machine");
            }
            rendered.append(action.startsWith("- ") ? before.stripTrailing() : before);
            done = close + 2;
            boolean precedesPort = value.indexOf(':') >= 0 && text.startsWith(":", done);
            rendered.append(precedesPort ? "[" + value + "]" : value);
        }
        return rendered.append(text, done, text.length()).toString().strip();
    }

    /** A function with its arguments. */
    private record Call(String name, List<String> arguments) {
        String argument(int index) throws AddressFault {
            if (index >= arguments.size()) {
                throw new AddressFault("calls " + name + " with too few arguments");
            }
            return arguments.get(index);
        }
    }

    private static List<Call> pipeline(String action) throws AddressFault {
        List<Call> calls = new ArrayList<>();
        List<String> words = new ArrayList<>();
        String text =
                action.substring(action.startsWith("- ") ? 1 : 0, action.length() - (action.endsWith(" -") ? 1 : 0))
                        + "|";
        for (int at = 0; at < text.length(); at++) {
            char first = text.charAt(at);
            if (first == '|') {
                if (words.isEmpty()) {
                    throw new AddressFault("has {{" + action + "}}, where a function is missing");
                }
                calls.add(new Call(words.get(0), List.copyOf(words.subList(1, words.size()))));
                words.clear();
            } else if (first == '"' || first == '`') {
                int end = text.indexOf(first, at + 1);
                if (end < 0) {
                    throw new AddressFault("has {{" + action + "}}, where a quote is not closed");
                }
                String word = text.substring(at + 1, end);
                words.add(first == '"' ? word.replace("\\\\", "\\") : word);
                at = end;
            } else if (!Character.isWhitespace(first)) {
                int start = at;
                while (!Character.isWhitespace(text.charAt(at + 1)) && text.charAt(at + 1) != '|') {
                    at++;
                }
                words.add(text.substring(start, at + 1));
            }
        }
        return calls;
    }

    private String evaluate(List<Call> calls) throws AddressFault {
        Call source = calls.get(0);
        List<InterfaceAddress> selected = source(source);
        if (calls.size() == 1 && !source.name().endsWith("Interfaces")) {
            return join(source.name().endsWith("IP") ? limit(selected, 1) : selected, "address", " ");
        }
        Call last = calls.get(calls.size() - 1);
        if (!List.of("attr", "join").contains(last.name()) || calls.size() == 1) {
            throw new AddressFault("must end with attr or join, such as attr \"address\"");
        }
        for (Call filter : calls.subList(1, calls.size() - 1)) {
            selected = filter(filter, selected);
        }
        return last.name().equals("attr")
                ? join(limit(selected, 1), last.argument(0), "")
                : join(selected, last.argument(0), last.argument(1));
    }

    private List<InterfaceAddress> source(Call call) throws AddressFault {
        Predicate<InterfaceAddress> isRouted = address -> address.isUp() && address.isForwardable();
        return switch (call.name()) {
            case "GetAllInterfaces" -> machine;
            case "GetDefaultInterfaces" ->
                machine.stream()
                        .filter(InterfaceAddress::hasDefaultRoute)
                        .sorted(order("type"))
                        .toList();
            case "GetPrivateInterfaces", "GetPrivateIP", "GetPrivateIPs" ->
                preferred(isRouted.and(InterfaceAddress::isPrivate));
            case "GetPublicInterfaces", "GetPublicIP", "GetPublicIPs" ->
                preferred(isRouted.and(address -> !address.isPrivate()));
            case "GetInterfaceIP", "GetInterfaceIPs" -> {
                String name = call.argument(0);
                // The name is a pattern, but eth1 must not select eth10 on a machine that has both.
                Predicate<InterfaceAddress> isExact =
                        address -> address.device().equals(name);
                Predicate<InterfaceAddress> isNamed =
                        machine.stream().anyMatch(isExact) ? isExact : selector("name", name);
                yield preferred(isNamed.and(address -> !address.isLinkLocal()));
            }
            default ->
                throw unknown(
                        "function",
                        call.name(),
                        "GetPrivateIP, GetPublicIP, GetInterfaceIP, GetAllInterfaces, GetDefaultInterfaces,"
                                + " GetPrivateInterfaces or GetPublicInterfaces");
        };
    }

    private List<InterfaceAddress> preferred(Predicate<InterfaceAddress> isWanted) {
        return machine.stream().filter(isWanted).sorted(PREFERRED).toList();
    }

    private static List<InterfaceAddress> filter(Call call, List<InterfaceAddress> addresses) throws AddressFault {
        Stream<InterfaceAddress> all = addresses.stream();
        return switch (call.name()) {
            case "include" ->
                all.filter(selector(call.argument(0), call.argument(1))).toList();
            case "exclude" ->
                all.filter(selector(call.argument(0), call.argument(1)).negate())
                        .toList();
            case "sort" -> all.sorted(orders(call.argument(0))).toList();
            case "limit" -> limit(addresses, count(call));
            case "offset" -> all.skip(count(call)).toList();
            default -> throw unknown("filter", call.name(), "include, exclude, sort, limit or offset");
        };
    }

    private static List<InterfaceAddress> limit(List<InterfaceAddress> addresses, long count) {
        return addresses.stream().limit(count).toList();
    }

    private static long count(Call call) throws AddressFault {
        try {
            return Integer.toUnsignedLong(Integer.parseUnsignedInt(call.argument(0)));
        } catch (NumberFormatException e) {
            throw new AddressFault("calls " + call.name() + " with " + call.argument(0) + "; write a count");
        }
    }

    /**
     * Builds the filter for {@code values}. If there are several, separated by {@code |}, an address must have all of
     * them if they are flags, and any one of them otherwise.
     */
    private static Predicate<InterfaceAddress> selector(String kind, String values) throws AddressFault {
        if (kind.equals("name") || kind.equals("address")) {
            Function<InterfaceAddress, String> attribute = attribute(kind);
            try {
                Pattern pattern = Pattern.compile(values);
                return address -> pattern.matcher(attribute.apply(address)).find();
            } catch (PatternSyntaxException e) {
                throw new AddressFault("has the pattern " + values + ": " + e.getDescription());
            }
        }
        boolean needsAll = kind.startsWith("flag");
        Predicate<InterfaceAddress> selector = address -> needsAll;
        for (String value : values.split("\\|", -1)) {
            Predicate<InterfaceAddress> part = property(kind, value.strip().toLowerCase(Locale.ROOT));
            selector = needsAll ? selector.and(part) : selector.or(part);
        }
        return selector;
    }

    private static Predicate<InterfaceAddress> property(String kind, String value) throws AddressFault {
        IpNetwork network = IpNetwork.of(value);
        if (kind.equals("network") && network != null) {
            return address -> network.contains(address.host());
        }
        return switch ((kind.equals("flag") ? "flags" : kind) + " " + value) {
            case "type ip" -> address -> true;
            case "type ipv4" -> address -> address.host().isIpv4();
            case "type ipv6" -> address -> !address.host().isIpv4();
            case "flags up" -> InterfaceAddress::isUp;
            case "flags down" -> address -> !address.isUp();
            case "flags loopback" -> InterfaceAddress::isLoopback;
            case "flags link-local unicast" -> InterfaceAddress::isLinkLocal;
            case "flags forwardable", "flags global unicast" -> InterfaceAddress::isForwardable;
            case "rfc 1918" -> address -> address.isIn(InterfaceAddress.RFC_1918);
            case "rfc 4193" -> address -> address.isIn(InterfaceAddress.RFC_4193);
            case "rfc 6598" -> address -> address.isIn(InterfaceAddress.RFC_6598);
            case "rfc 6890" -> address -> address.isPrivate() || !address.isForwardable();
            default ->
                throw unknown(
                        "selector",
                        kind + " " + value,
                        "name, address, network (CIDR), type (ipv4, ipv6), flags (up, down, loopback, forwardable)"
                                + " or rfc (1918, 4193, 6598, 6890)");
        };
    }

    private static Comparator<InterfaceAddress> orders(String keys) throws AddressFault {
        List<Comparator<InterfaceAddress>> orders = new ArrayList<>();
        for (String signed : keys.split(",", -1)) {
            String key = signed.strip().replace("+", "").replace("-", "");
            if (!List.of("default", "type", "size", "name", "private", "address")
                    .contains(key)) {
                throw unknown("order", key, "default, type, size, name, private or address");
            }
            orders.add(signed.contains("-") ? order(key).reversed() : order(key));
        }
        return orders.stream().reduce(Comparator::thenComparing).orElseThrow();
    }

    private static Comparator<InterfaceAddress> order(String key) {
        return switch (key) {
            case "default" -> Comparator.comparing(address -> !address.hasDefaultRoute());
            case "type" -> Comparator.comparing(address -> !address.host().isIpv4());
            case "size" -> Comparator.comparingInt(address -> address.host().bits() - address.prefixLength());
            case "name" -> Comparator.comparing(InterfaceAddress::device);
            case "private" -> Comparator.comparing(address -> !address.isPrivate());
            default -> Comparator.comparing(address -> address.host().first());
        };
    }

    private static String join(List<InterfaceAddress> addresses, String name, String separator) throws AddressFault {
        return String.join(separator, addresses.stream().map(attribute(name)).toList());
    }

    private static Function<InterfaceAddress, String> attribute(String name) throws AddressFault {
        return switch (name) {
            case "address" -> InterfaceAddress::address;
            case "name" -> InterfaceAddress::device;
            case "string" -> address -> address.address() + "/" + address.prefixLength();
            default -> throw unknown("attribute", name, "address, name or string");
        };
    }

    private static AddressFault unknown(String kind, String name, String known) {
        return new AddressFault("has the unknown " + kind + " " + name + "; write " + known);
    }
}
