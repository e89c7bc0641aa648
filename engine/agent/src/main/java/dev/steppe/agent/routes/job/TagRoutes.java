package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.TagDetails;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobVersion;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Routes that name versions of a job. */
final class TagRoutes {
    private static final String PATH = "/v1/job/{job}/versions/{tag}/tag";

    private final LongSupplier wallClock;

    /** @param wallClock Unix milliseconds */
    TagRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    List<Route> routes() {
        return List.of(
                Route.write("PUT", PATH, "names a version", ApiJob.Tagged.class, this::tag)
                        .needs(Capability.TAG_JOB_VERSION)
                        .reading(
                                JobWrites.JOB_ID,
                                Field.ofPath("Name", "tag"),
                                Field.number("Version"),
                                Field.text("Description")),
                Route.write("DELETE", PATH, "removes a name", ApiJob.Tagged.class, TagRoutes::untag)
                        .needs(Capability.TAG_JOB_VERSION));
    }

    private CompletionStage<Written> tag(Call call) {
        JsonNode body = call.optionalJson();
        long version = body.path("Version").isNumber()
                ? body.path("Version").asLong()
                : JobWrites.existing(call, Operation.TAG).version();
        TagDetails details =
                new TagDetails(call.path("tag"), new Description(body).remark("Description"), wallClock.getAsLong());
        Command.TagVersion tag = new Command.TagVersion(call.job(), version, details.name());
        Write row = TagDetails.TABLE.put(new JobSource.Key(call.job(), version), details, Command.ANY_INDEX);
        return call.region()
                .propose(tag, row)
                .thenApply(done -> tagged(ApiJob.Tag.of(details.name(), details), done.index()));
    }

    private static Written tagged(ApiJob.Tag tag, long index) {
        return new Written(index, new ApiJob.Tagged(tag, index));
    }

    private static CompletionStage<Written> untag(Call call) {
        for (JobVersion version : call.region().feed().state().view().jobVersions(call.job())) {
            if (version.tag().equals(call.path("tag"))) {
                Command.TagVersion untag = new Command.TagVersion(call.job(), version.version(), "");
                Write row =
                        TagDetails.TABLE.delete(new JobSource.Key(call.job(), version.version()), Command.ANY_INDEX);
                return call.region()
                        .propose(untag, row)
                        .thenApply(done -> tagged(ApiJob.Tag.of("", null), done.index()));
            }
        }
        throw new RequestRefused(
                ERROR,
                "tag \"" + call.path("tag") + "\" not found on job \""
                        + call.job().id() + "\"");
    }
}
