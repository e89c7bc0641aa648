package dev.steppe.agent.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Tables;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.acl.AclPolicy;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.acl.WorkloadIdentity;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rights of workload identities in the state of a region. The signature of a token is verified once; its key,
 * its allocation and its policies are looked up each time. Any thread.
 */
final class IdentityVerifier {
    /** The cache is emptied at this size. It has only tokens that the region has signed. */
    private static final int CACHED_MAX = 20_000;

    private final PublicIds ids;

    /** By the hash of the token. */
    private final Map<String, Verified> cache = new ConcurrentHashMap<>();

    private volatile @Nullable Policies policies;

    /** The attached policies while the ACL tables have this marker; null if one of the policies is unreadable. */
    private record Policies(
            @Nullable KeyValue marker, @Nullable List<AclPolicy> attached) {}

    /** A token with a valid signature, and its rights under {@code policies}. */
    private record Verified(
            String keyRow, AllocationId allocation, WorkloadIdentity workload, Policies policies, Rights rights) {}

    IdentityVerifier(String region) {
        ids = new PublicIds(region);
    }

    /** {@link Rights#UNKNOWN} unless the region has signed the token for the API, and its allocation is live. */
    @SuppressWarnings("ReferenceEquality") // One instance for each marker.
    Rights rights(String jwt, StateView view, long nowMs) {
        String hash = Secrets.hash(jwt);
        Policies current = policiesIn(view);
        Verified known = cache.get(hash);
        if (known == null || known.policies() != current) {
            known = known == null
                    ? verify(jwt, view, current)
                    : verified(known.keyRow(), known.allocation(), known.workload(), current);
            if (known == null) {
                return Rights.UNKNOWN;
            }
            if (cache.size() >= CACHED_MAX) {
                cache.clear();
            }
            cache.put(hash, known);
        }
        AllocationCursor allocation = view.cursorAt(known.allocation());
        boolean isLive = allocation != null && !allocation.status().client().isTerminal();
        return isLive && view.keyValue(known.keyRow()) != null ? known.rights().at(nowMs) : Rights.UNKNOWN;
    }

    @SuppressWarnings("ReferenceEquality") // A restored snapshot may have an equal marker and other policies.
    private Policies policiesIn(StateView view) {
        KeyValue marker = AclTables.marker(view);
        Policies known = policies;
        if (known == null || known.marker() != marker) {
            try {
                known = new Policies(marker, AclTables.attachedPolicies(view));
            } catch (UnreadableRow unreadable) {
                known = new Policies(marker, null); // It may have denied something.
            }
            policies = known;
        }
        return known;
    }

    private static Verified verified(
            String keyRow, AllocationId allocation, WorkloadIdentity workload, Policies policies) {
        List<AclPolicy> attached = policies.attached();
        Rights rights = attached == null
                ? Rights.UNKNOWN
                : Rights.ofWorkload(
                        workload,
                        attached.stream()
                                .filter(policy -> policy.jobAcl().matches(workload))
                                .toList());
        return new Verified(keyRow, allocation, workload, policies, rights);
    }

    /**
     * The claim {@code nbf} is not compared: it is the time of signing, so it would only make a new token fail at a
     * server whose clock is behind the leader's.
     */
    @SuppressWarnings("JavaUtilDate") // The library's type.
    private @Nullable Verified verify(String jwt, StateView view, Policies current) {
        try {
            SignedJWT token = SignedJWT.parse(jwt);
            KeyValue row = Tables.SIGNING_KEYS.stored(
                    view, String.valueOf(token.getHeader().getKeyID()));
            SigningKey key = row == null ? null : SigningKey.decode(row);
            if (row == null
                    || key == null
                    || !JWSAlgorithm.RS256.equals(token.getHeader().getAlgorithm())
                    || !token.verify(new RSASSAVerifier(key.published()))) {
                return null;
            }
            JWTClaimsSet claims = token.getJWTClaimsSet();
            String publicId = claims.getStringClaim(TaskClaims.ALLOCATION_ID);
            AllocationId id = ids.allocation(publicId);
            Allocation allocation = id == null ? null : view.allocation(id);
            if (allocation == null || !claims.getAudience().contains(TaskClaims.API_AUDIENCE)) {
                return null;
            }
            WorkloadIdentity workload = new WorkloadIdentity(
                    claims.getStringClaim(TaskClaims.NAMESPACE),
                    claims.getStringClaim(TaskClaims.JOB_ID),
                    allocation.slot().group(),
                    claims.getStringClaim(TaskClaims.TASK),
                    publicId,
                    claims.getExpirationTime() == null
                            ? 0
                            : claims.getExpirationTime().getTime());
            return verified(row.key(), allocation.id(), workload, current);
        } catch (ParseException | JOSEException | OperatingFault | RuntimeException invalid) {
            return null; // Anybody can send anything, and the library's parser has unchecked exceptions too.
        }
    }
}
