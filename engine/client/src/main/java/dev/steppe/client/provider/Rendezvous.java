package dev.steppe.client.provider;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Chooses some instances of a service by rendezvous hashing: readers with different keys spread over the instances, and
 * an instance that comes or goes changes the choice only of the readers that get or had it.
 */
public final class Rendezvous {
    private Rendezvous() {}

    /** Up to {@code count} instances, those with the highest weight for {@code key} first. */
    public static <T> List<T> choose(List<T> instances, Function<T, String> idOf, long count, String key) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e); // Every Java has it.
        }
        byte[] seed = digest.digest(key.getBytes(StandardCharsets.UTF_8));
        return instances.stream()
                .map(instance -> {
                    digest.update(seed);
                    byte[] hash = digest.digest(idOf.apply(instance).getBytes(StandardCharsets.UTF_8));
                    return Map.entry(ByteBuffer.wrap(hash).getLong(), instance);
                })
                .sorted(Map.Entry.<Long, T>comparingByKey().reversed())
                .limit(count)
                .map(Map.Entry::getValue)
                .toList();
    }
}
