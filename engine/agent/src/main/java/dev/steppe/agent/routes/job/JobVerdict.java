package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.client.DriverPolicies;
import dev.steppe.client.jobcheck.CachedJobCheck;
import dev.steppe.jobspec.JobFinding;
import dev.steppe.jobspec.JobFinding.Severity;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.model.acl.Rights;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.UnknownSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a region answers about a job that is validated, planned or submitted.
 *
 * @param errors why it is invalid, or why no client could run it; empty if it may be submitted
 * @param warnings about fields that will have no effect
 */
record JobVerdict(List<String> errors, List<String> warnings) {
    private static final CachedJobCheck CHECK = new CachedJobCheck();
    private static final FleetPolicies POLICIES = new FleetPolicies();

    static JobVerdict of(JobRequest request, Region region) {
        if (!(request.reading() instanceof JobReading.Accepted accepted)) {
            return new JobVerdict(request.problems(), List.of());
        }
        RegionState state = region.feed().state();
        JobVersion stored = new JobWriter(state.rows()).newest(accepted.job().key());
        Multiregion spread = accepted.job().multiregion();
        boolean runsHere = spread == null || names(spread, region.name());
        return of(
                accepted,
                stored == null ? null : stored.spec(),
                runsHere ? POLICIES.of(region.name(), state.view(), System.nanoTime()) : DriverPolicies.UNKNOWN,
                () -> FleetTraits.of(state.view()));
    }

    private static boolean names(Multiregion spread, String region) {
        return spread.regions().stream().anyMatch(named -> named.name().equals(region));
    }

    /**
     * Two kinds of errors are only warnings. What Steppe's own client cannot run may run on other nodes. What the
     * stored version has as well must not keep a job, whose other groups may be running, from being started or changed.
     */
    static JobVerdict of(
            JobReading.Accepted reading, @Nullable Job stored, DriverPolicies policies, Supplier<FleetTraits> fleet) {
        List<JobFinding> findings = CHECK.findings(reading.job(), policies);
        List<String> unknownKeys = UnknownSettings.of(reading.job());
        List<String> ofReading = unknownKeys.isEmpty()
                ? reading.warnings()
                : Stream.concat(unknownKeys.stream(), reading.warnings().stream())
                        .toList();
        if (findings.isEmpty()) {
            return new JobVerdict(List.of(), ofReading);
        }
        if (findings.stream().anyMatch(JobVerdict::needsConsul) && fleet.get().hasConsul()) {
            findings =
                    findings.stream().filter(finding -> !needsConsul(finding)).toList();
        }
        List<JobFinding> errors = new ArrayList<>(findings);
        errors.removeIf(finding -> finding.severity() == Severity.IGNORED || needsConsul(finding));
        if (!errors.isEmpty() && fleet.get().hasOtherNodes()) {
            errors.removeIf(finding -> finding.severity() == Severity.UNSUPPORTED);
        }
        if (!errors.isEmpty() && stored != null) {
            errors.removeAll(CHECK.findings(stored));
        }
        Stream<String> warnings =
                findings.stream().filter(finding -> !errors.contains(finding)).map(JobFinding::text);
        return new JobVerdict(
                errors.stream().map(JobFinding::text).toList(),
                Stream.concat(ofReading.stream(), warnings).toList());
    }

    /** With the warnings about variables that the tasks of {@code request} are not granted, if ACLs are on. */
    JobVerdict withTemplateRights(JobRequest request, Region region, Rights rights) {
        if (rights.status() == Rights.Status.DISABLED
                || !(request.reading() instanceof JobReading.Accepted accepted)
                || !CHECK.mayNameVariables(accepted.job())) {
            return this;
        }
        List<String> more =
                TemplateReadRoutes.warnings(accepted.job(), region.access().view());
        return new JobVerdict(
                errors, Stream.concat(warnings.stream(), more.stream()).toList());
    }

    JobVerdict withWarning(String warning) {
        return new JobVerdict(
                errors, Stream.concat(warnings.stream(), Stream.of(warning)).toList());
    }

    JobVerdict withError(String error) {
        return new JobVerdict(Stream.concat(errors.stream(), Stream.of(error)).toList(), warnings);
    }

    /** The response to a validation. */
    Written validation() {
        return new Written(0, new ApiJob.Validation(true, errors, String.join("\n", errors), warningText()));
    }

    /** Ends the request if the job has errors. */
    void refuseErrors() {
        if (!errors.isEmpty()) {
            throw new RequestRefused(ERROR, String.join("\n", errors));
        }
    }

    String warningText() {
        return String.join("\n", warnings).strip();
    }

    /** Adds the warnings to those of the response to a submission. */
    Written addTo(Written response) {
        return warnings.isEmpty() || !(response.body() instanceof ApiJob.Changed body)
                ? response
                : new Written(response.index(), body.withWarnings((warningText() + "\n" + body.warnings()).strip()));
    }

    private static boolean needsConsul(JobFinding finding) {
        return finding.severity() == Severity.NEEDS_CONSUL;
    }
}
