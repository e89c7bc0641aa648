package dev.steppe.agent.routes.job;

import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Region.Done;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Keeps the files that jobs were made of, and shows them. */
public final class SubmissionRoutes {
    private static final int SOURCE_MAX_BYTES = 1_000_000;
    private static final String NO_SOURCE = "job source not found";

    private SubmissionRoutes() {}

    public static Route route() {
        return Route.read(
                        "/v1/job/{job}/submission",
                        "shows the file that a version was made of",
                        ApiJob.Submission.class,
                        SubmissionRoutes::show)
                .needs(Capability.READ_JOB)
                .with("version");
    }

    static boolean isKeepable(Opaque source) {
        return source.lengthBytes() <= SOURCE_MAX_BYTES;
    }

    /**
     * Stores the file of the version that was submitted, unless the job's own entry did: the region has older servers,
     * the entry had no room, or no region got a new version. The result is a warning, empty if all is well: the job
     * runs whether or not its file is kept.
     */
    static CompletionStage<String> keep(Region region, JobKey job, Done done, Opaque source) {
        if (!isKeepable(source)) {
            return CompletableFuture.completedFuture("the file of the job is not kept: it has " + source.lengthBytes()
                    + " bytes, and " + SOURCE_MAX_BYTES + " are possible");
        }
        KeyValue stored = JobSource.storedFor(done.state().view(), job, done.version());
        // The entry is known for a job of one region; a later one that wrote the row came with a later file.
        boolean isStored = stored != null
                && (stored.value().equals(source) || (done.index() > 0 && stored.modifyIndex() > done.index()));
        if (source.lengthBytes() == 0 || done.version() < 0 || isStored || JobResponses.version(job, done) == null) {
            return CompletableFuture.completedFuture("");
        }
        String key = JobSource.TABLE.storedKey(new JobSource.Key(job, done.version()));
        return region.write(Write.put(key, source, Command.ANY_INDEX))
                .handle((result, fault) -> fault == null
                        ? ""
                        : "the file of the job is not kept: "
                                + Responses.refused(fault).message());
    }

    private static Found show(Call call, RegionState state) {
        List<JobVersion> versions = new JobWriter(state.rows()).versions(call.job());
        long wanted = call.query().number("version", -1, "Invalid version");
        JobVersion version = versions.stream()
                .filter(row -> wanted < 0 || row.version() == wanted)
                .findFirst()
                .orElse(null);
        KeyValue row = version == null ? null : source(state.view(), versions, version);
        return version == null || row == null
                ? Found.nothing(state, Table.KEY_VALUES, NO_SOURCE)
                : Found.ofKey(
                        row.key(), row.modifyIndex(), () -> ApiJob.Submission.of(version, JobSource.TABLE.decode(row)));
    }

    /** The file of the version, or of another one with the same specification: one that was reverted to at level 1. */
    private static @Nullable KeyValue source(StateView view, List<JobVersion> versions, JobVersion wanted) {
        KeyValue found = source(view, wanted);
        for (JobVersion other : versions) {
            found = found == null && other.spec().equals(wanted.spec()) ? source(view, other) : found;
        }
        return found;
    }

    private static @Nullable KeyValue source(StateView view, JobVersion version) {
        return JobSource.storedFor(view, version.key(), version.version());
    }
}
