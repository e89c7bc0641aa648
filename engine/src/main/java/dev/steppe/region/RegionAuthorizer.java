package dev.steppe.region;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.region.FederationOutput.Effect;
import dev.steppe.region.RegionMessage.Denied;
import dev.steppe.region.RegionMessage.JobRequest;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies {@link RegionRights} to the requests of other regions. A request whose token does not suffice is deferred for
 * a moment before it is denied, as the token, its policy or the region's first copy may be on its way here. Owned by
 * {@link FederationState}.
 */
final class RegionAuthorizer {
    /** Shorter than the time-out of a request, so that its sender learns the reason. */
    private static final long DEFERRAL_MS = 3_000;
    /** Further requests are denied at once. */
    private static final int DEFERRED_MAX_COUNT = 1_024;

    /** A request, its sender, and the log time at which it is denied. */
    record Deferred(String region, int memberId, JobRequest request, long untilMs) {}

    /** In the order of arrival, and so of their deadlines. */
    private final List<Deferred> deferred = new ArrayList<>();

    private FederationState.Acls acls = FederationState.Acls.NONE;
    private long checkedAclIndex;

    void use(FederationState.Acls newAcls) {
        acls = newAcls;
    }

    void clear() {
        deferred.clear();
    }

    /** Whether the request may be handled now; otherwise it is deferred or denied. */
    boolean admits(
            String region, int memberId, JobRequest request, StateView view, long nowMs, FederationOutput output) {
        if (deferred.stream()
                .anyMatch(earlier ->
                        earlier.region.equals(region) && earlier.request.id().equals(request.id()))) {
            return false;
        }
        String denial = denial(region, request, view);
        if (denial.isEmpty()) {
            return true;
        }
        boolean isHopeless = request.tokenHash().isEmpty() && AclTables.marker(view) != null;
        if (isHopeless || deferred.size() >= DEFERRED_MAX_COUNT) {
            output.addEffect(new Effect.Send(region, memberId, new Denied(request.id(), denial)));
        } else {
            deferred.add(new Deferred(region, memberId, request, nowMs + DEFERRAL_MS));
        }
        return false;
    }

    /** Whether requests are deferred, and the ACLs have changed since they were last released or are now off. */
    boolean mayRelease(StateView view) {
        return !deferred.isEmpty()
                && (aclIndexOf(view) != checkedAclIndex || !acls.areEnforced().test(view));
    }

    private static long aclIndexOf(StateView view) {
        KeyValue marker = AclTables.marker(view);
        return marker == null ? 0 : marker.modifyIndex();
    }

    /** Removes and returns the requests that {@code view} allows, and denies those whose time is up. */
    List<Deferred> release(StateView view, long nowMs, FederationOutput output) {
        List<Deferred> admitted = new ArrayList<>();
        List<Deferred> waiting = List.copyOf(deferred);
        deferred.clear();
        checkedAclIndex = aclIndexOf(view);
        for (Deferred next : waiting) {
            String denial = denial(next.region, next.request, view);
            if (denial.isEmpty()) {
                admitted.add(next);
            } else if (nowMs >= next.untilMs) {
                output.addEffect(new Effect.Send(next.region, next.memberId, new Denied(next.request.id(), denial)));
            } else {
                deferred.add(next);
            }
        }
        return admitted;
    }

    long nextDeadlineMs() {
        return deferred.isEmpty() ? Long.MAX_VALUE : deferred.get(0).untilMs;
    }

    private String denial(String region, JobRequest request, StateView view) {
        return acls.areEnforced().test(view)
                ? new RegionRights(
                                region,
                                request.tokenHash(),
                                view,
                                acls.wallClock().getAsLong())
                        .denial(request)
                : "";
    }
}
