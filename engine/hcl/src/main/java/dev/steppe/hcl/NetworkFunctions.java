package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import dev.steppe.ip.IpNetwork;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** Functions of IP networks such as {@code 10.0.0.0/8}. */
final class NetworkFunctions {
    private static final int EXTENSION_MAX_BITS = 32;

    private NetworkFunctions() {}

    static void addTo(Functions functions) {
        functions.add("cidrhost", 2, 2, args -> {
            IpNetwork network = network(args);
            BigInteger size = BigInteger.ONE.shiftLeft(network.hostBits());
            BigInteger number = whole(args, 1);
            BigInteger host = number.signum() < 0 ? size.add(number) : number;
            if (host.signum() < 0 || host.compareTo(size) >= 0) {
                throw args.fault(1, "is outside the network, which has " + size + " addresses; use a smaller number");
            }
            return new Text(new IpNetwork(network.bits(), network.first().add(host), network.length()).address());
        });
        functions.add("cidrnetmask", 1, 1, args -> {
            IpNetwork network = network(args);
            BigInteger ones = BigInteger.ONE.shiftLeft(network.length()).subtract(BigInteger.ONE);
            return new Text(new IpNetwork(network.bits(), ones.shiftLeft(network.hostBits()), 0).address());
        });
        functions.add("cidrsubnet", 3, 3, args -> {
            IpNetwork network = network(args);
            int added = args.whole(1, 0, Math.min(EXTENSION_MAX_BITS, network.hostBits()));
            BigInteger number = whole(args, 2);
            if (number.signum() < 0 || number.bitLength() > added) {
                throw args.fault(2, "is outside of " + added + " more bits; use a smaller number");
            }
            int length = network.length() + added;
            BigInteger first = network.first().add(number.shiftLeft(network.bits() - length));
            return new Text(new IpNetwork(network.bits(), first, length).text());
        });
        functions.add("cidrsubnets", 1, -1, NetworkFunctions::subnets);
    }

    private static IpNetwork network(Arguments arguments) throws HclFault {
        IpNetwork network = IpNetwork.of(arguments.text(0));
        if (network == null) {
            throw arguments.fault(0, "is " + Excerpt.of(arguments.value(0)) + "; write a network such as 10.0.0.0/8");
        }
        return network;
    }

    private static BigInteger whole(Arguments arguments, int index) throws HclFault {
        BigDecimal number = arguments.number(index);
        if (number.stripTrailingZeros().scale() > 0) {
            throw arguments.fault(index, "is " + Excerpt.of(arguments.value(index)) + "; it must be a whole number");
        }
        return number.toBigInteger();
    }

    /** Networks one after another, each at the next address that its size allows. */
    private static HclValue subnets(Arguments arguments) throws HclFault {
        IpNetwork whole = network(arguments);
        BigInteger end = whole.first().add(BigInteger.ONE.shiftLeft(whole.hostBits()));
        BigInteger next = whole.first();
        List<HclValue> subnets = new ArrayList<>();
        for (int i = 1; i < arguments.count(); i++) {
            int length = whole.length() + arguments.whole(i, 1, Math.min(EXTENSION_MAX_BITS, whole.hostBits()));
            int hostBits = whole.bits() - length;
            BigInteger size = BigInteger.ONE.shiftLeft(hostBits);
            BigInteger first =
                    next.add(size).subtract(BigInteger.ONE).shiftRight(hostBits).shiftLeft(hostBits);
            next = first.add(size);
            if (next.compareTo(end) > 0) {
                throw arguments.fault(i, "asks for a network that does not fit behind the others; make it smaller");
            }
            subnets.add(new Text(new IpNetwork(whole.bits(), first, length).text()));
        }
        return Sequence.of(subnets);
    }
}
