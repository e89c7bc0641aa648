package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.agent.remote.RowLookup;
import dev.steppe.base.OperatingFault;
import java.util.ArrayList;
import java.util.List;

/** The kept versions of a job, newest first, which people name by number or tag. */
record JobVersions(String job, ApiJob.Versions response) {
    /** {@code query} is empty, or begins with a question mark. */
    static JobVersions read(AgentClient agent, String job, String query) throws OperatingFault, InterruptedException {
        String path =
                "/v1/job/" + AgentClient.encoded(new RowLookup(agent).job(job).id()) + "/versions";
        return new JobVersions(job, ApiJson.read(agent.read(path + query), ApiJob.Versions.class));
    }

    int count() {
        return response.versions().size();
    }

    JsonNode json(int position) {
        return response.versions().get(position);
    }

    ApiJob row(int position) {
        return ApiJson.read(json(position), ApiJob.class);
    }

    /** Empty if the version has none. */
    static String tag(ApiJob row) {
        return row.versionTag() == null ? "" : row.versionTag().name();
    }

    /** The position of the version with this number or tag. */
    int positionOf(String version) throws OperatingFault {
        List<String> known = new ArrayList<>();
        for (int i = 0; i < count(); i++) {
            ApiJob row = row(i);
            String tag = tag(row);
            if (Long.toString(row.version()).equals(version) || (!tag.isEmpty() && tag.equals(version))) {
                return i;
            }
            known.add(row.version() + (tag.isEmpty() ? "" : " (" + tag + ")"));
        }
        throw new OperatingFault(
                "job " + job + " has no version " + version + ": choose one of " + String.join(", ", known));
    }
}
