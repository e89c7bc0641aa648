package dev.steppe.ip;

import dev.steppe.base.Api;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * A network of IP addresses.
 *
 * @param bits of an address: 32 or 128
 * @param first address
 * @param length of the prefix in bits
 */
@Api
public record IpNetwork(int bits, BigInteger first, int length) {
    private static final int IPV4_BITS = 32;

    /** The network that {@code text} writes as {@code address/length}; null if it is none. */
    public static @Nullable IpNetwork of(String text) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? "" : text.substring(0, slash);
        byte[] bytes = bytes(address);
        int length = number(text.substring(slash + 1), 3);
        if (bytes == null || length < 0 || length > bytes.length * Byte.SIZE) {
            return null;
        }
        int bits = bytes.length * Byte.SIZE;
        BigInteger first = new BigInteger(1, bytes).shiftRight(bits - length).shiftLeft(bits - length);
        return new IpNetwork(bits, first, length);
    }

    private static int number(String digits, int maxDigits) {
        boolean isNumber = !digits.isEmpty()
                && digits.length() <= maxDigits
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Integer.parseInt(digits, 0, digits.length(), 10) : -1;
    }

    private static byte @Nullable [] bytes(String address) {
        if (address.indexOf(':') >= 0 && address.chars().allMatch(c -> "0123456789abcdefABCDEF:.".indexOf(c) >= 0)) {
            try {
                return InetAddress.getByName(address).getAddress(); // A text with a colon is never looked up.
            } catch (UnknownHostException e) {
                return null;
            }
        }
        String[] parts = address.split("\\.", -1);
        byte[] bytes = new byte[IPV4_BITS / Byte.SIZE];
        for (int i = 0; i < parts.length; i++) {
            int part = number(parts[i], 3);
            if (parts.length != bytes.length || part < 0 || part > 255) {
                return null;
            }
            bytes[i] = (byte) part;
        }
        return bytes;
    }

    /** The network that contains only {@code address}. */
    public static IpNetwork of(InetAddress address) {
        int bits = address.getAddress().length * Byte.SIZE;
        return new IpNetwork(bits, new BigInteger(1, address.getAddress()), bits);
    }

    /** Whether the addresses have 32 bits. */
    public boolean isIpv4() {
        return bits == IPV4_BITS;
    }

    /** Whether all addresses of {@code other} are in this network. */
    public boolean contains(IpNetwork other) {
        return bits == other.bits
                && length <= other.length
                && first.shiftRight(hostBits()).equals(other.first.shiftRight(hostBits()));
    }

    /** The bits of an address after the prefix. */
    public int hostBits() {
        return bits - length;
    }

    /** As {@code address/length}. */
    public String text() {
        return address() + "/" + length;
    }

    /** The first address; of IPv6 with the longest run of zeros left out. */
    public String address() {
        int step = bits == IPV4_BITS ? Byte.SIZE : Short.SIZE;
        int count = bits / step;
        int[] parts = new int[count];
        for (int i = 0; i < count; i++) {
            parts[i] = first.shiftRight(bits - step * (i + 1)).intValue() & (1 << step) - 1;
        }
        if (bits == IPV4_BITS) {
            return parts[0] + "." + parts[1] + "." + parts[2] + "." + parts[3];
        }
        int runStart = -1;
        int runLength = 1;
        for (int start = 0; start < count; start++) {
            int end = start;
            while (end < count && parts[end] == 0) {
                end++;
            }
            if (end - start > runLength) {
                runStart = start;
                runLength = end - start;
            }
        }
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < count; i++) {
            if (i == runStart) {
                text.append("::");
                i += runLength - 1;
            } else {
                text.append(text.isEmpty() || text.charAt(text.length() - 1) == ':' ? "" : ":")
                        .append(Integer.toHexString(parts[i]));
            }
        }
        return text.toString();
    }
}
