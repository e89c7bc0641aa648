package dev.steppe.agent.dev;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidParameterException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGeneratorSpi;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Makes the RSA keys of this JVM from known primes: 120 keys in turn, none of them secret. The JDK's search for primes
 * takes a random time, from one to ten seconds of a processor without the optimizing compiler, which on a busy machine
 * outlasts any deadline of a test.
 */
public final class PreparedRsaKeys extends KeyPairGeneratorSpi {
    private static final int SIZE_BITS = 2_048;
    /** Prime {@code i} is 3 * 2^1022 + i * 2^1000 + this. */
    private static final int[] OFFSETS = {
        1037, 1011, 69, 929, 45, 261, 721, 75, 339, 335, 849, 2055, 1607, 829, 267, 247
    };

    private static final AtomicInteger MADE_COUNT = new AtomicInteger();

    static void install() {
        Provider provider = new Provider("PreparedRsaKeys", "1", "RSA keys for tests") {};
        provider.put("KeyPairGenerator.RSA", PreparedRsaKeys.class.getName());
        Security.insertProviderAt(provider, 1);
    }

    /** After a refusal the JDK goes on to its own provider. */
    @Override
    public void initialize(int sizeBits, SecureRandom random) {
        if (sizeBits != SIZE_BITS) {
            throw new InvalidParameterException("only keys of " + SIZE_BITS + " bits are prepared");
        }
    }

    @Override
    public KeyPair generateKeyPair() {
        int number = MADE_COUNT.getAndIncrement();
        int first = number % OFFSETS.length;
        BigInteger p = prime(first);
        BigInteger q = prime((first + 1 + number / OFFSETS.length % (OFFSETS.length - 1)) % OFFSETS.length);
        BigInteger belowP = p.subtract(BigInteger.ONE);
        BigInteger belowQ = q.subtract(BigInteger.ONE);
        BigInteger e = RSAKeyGenParameterSpec.F4;
        BigInteger d = e.modInverse(belowP.multiply(belowQ));
        BigInteger n = p.multiply(q);
        try {
            KeyFactory factory = KeyFactory.getInstance("RSA");
            return new KeyPair(
                    factory.generatePublic(new RSAPublicKeySpec(n, e)),
                    factory.generatePrivate(
                            new RSAPrivateCrtKeySpec(n, e, d, p, q, d.mod(belowP), d.mod(belowQ), q.modInverse(p))));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every JDK has RSA", missing);
        }
    }

    private static BigInteger prime(int position) {
        return BigInteger.valueOf(3)
                .shiftLeft(1_022)
                .add(BigInteger.valueOf(position).shiftLeft(1_000))
                .add(BigInteger.valueOf(OFFSETS[position]));
    }
}
