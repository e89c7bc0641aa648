package dev.steppe.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds the world of a case from its lines. Each line adds an object with default fields, into which a JSON object
 * after it is merged. The header of the case files explains the syntax.
 */
final class CaseWorld {
    static final ObjectMapper JSON = new ObjectMapper();

    private static final Pattern RANGE = Pattern.compile("([a-z]+)(\\d+)(?:\\.\\.(\\d+))?");
    private static final String NODE = """
            {"Datacenter": "dc1", "NodeResources": {"Cpu": {"CpuShares": 14000, "TotalCpuCores": 4},
            "Memory": {"MemoryMB": 8192}, "Disk": {"DiskMB": 102400}}}""";
    private static final String JOB = """
            {"Type": "service", "Priority": 50, "TaskGroups": []}""";
    private static final String GROUP = """
            {"Count": 10, "Update": {"MaxParallel": 0}, "Tasks": [
            {"Name": "t", "Driver": "exec", "Resources": {"CPU": 500, "MemoryMB": 256}}]}""";

    private final ObjectNode world = JSON.createObjectNode();
    private final Map<String, ObjectNode> latestJobs = new TreeMap<>();
    private ObjectNode job = JSON.createObjectNode();

    CaseWorld() {
        world.put("Now", "2026-06-01T12:00:00Z");
        for (String list : new String[] {"Nodes", "Jobs", "Allocations", "Deployments"}) {
            world.putArray(list);
        }
        ObjectNode evaluation = world.putObject("Evaluation");
        evaluation.put("ID", "e1");
        evaluation.put("JobID", "web");
        evaluation.put("TriggeredBy", "job-register");
    }

    String text() {
        return world.toPrettyString();
    }

    void read(String line) throws JsonProcessingException {
        int brace = line.indexOf('{');
        ObjectNode patch = brace < 0 ? JSON.createObjectNode() : (ObjectNode) JSON.readTree(line.substring(brace));
        String[] words = (brace < 0 ? line : line.substring(0, brace)).strip().split("\\s+");
        switch (words[0]) {
            case "nodes" -> nodes(words, patch);
            case "job" -> job(words, patch);
            case "group" -> group(words, patch);
            case "task" -> merge((ObjectNode) lastGroup().get("Tasks").get(0), patch);
            case "alloc" -> allocations(words, patch);
            case "deployment" -> deployment(words, patch);
            case "eval" -> evaluation(words, patch);
            case "world" -> merge(world, patch);
            default -> throw new IllegalArgumentException(line);
        }
    }

    private void nodes(String[] words, ObjectNode patch) throws JsonProcessingException {
        Matcher range = range(words[1]);
        for (int i = first(range); i <= last(range); i++) {
            ObjectNode node = (ObjectNode) JSON.readTree(NODE);
            node.put("ID", range.group(1) + i);
            merge(node, numbered(patch, i));
            list("Nodes").add(node);
        }
    }

    /** {@code job ID vN [cN]}: a further version starts as a copy of the previous one. */
    private void job(String[] words, ObjectNode patch) throws JsonProcessingException {
        ObjectNode before = latestJobs.get(words[1]);
        job = before == null ? (ObjectNode) JSON.readTree(JOB) : before.deepCopy();
        int version = 0;
        int created = before == null ? 10 : before.get("CreateIndex").asInt();
        for (int i = 2; i < words.length; i++) {
            int number = Integer.parseInt(words[i].substring(1));
            if (words[i].startsWith("v")) {
                version = number;
            } else {
                created = number;
            }
        }
        job.put("ID", words[1]);
        job.put("Version", version);
        job.put("CreateIndex", created);
        job.put("ModifyIndex", created + version);
        job.put("JobModifyIndex", created + version);
        merge(job, patch);
        latestJobs.put(words[1], job);
        list("Jobs").add(job);
        if (before == null) {
            group(new String[] {"group", "web"}, JSON.createObjectNode());
        }
    }

    /** {@code group [NAME]}: changes the job's last group, or adds one. */
    private void group(String[] words, ObjectNode patch) throws JsonProcessingException {
        ArrayNode groups = (ArrayNode) job.get("TaskGroups");
        ObjectNode group = null;
        for (JsonNode candidate : groups) {
            if (words.length == 1 || candidate.get("Name").asText().equals(words[1])) {
                group = (ObjectNode) candidate;
            }
        }
        if (group == null) {
            group = (ObjectNode) JSON.readTree(GROUP);
            group.put("Name", words[1]);
            groups.add(group);
        }
        merge(group, patch);
    }

    private ObjectNode lastGroup() {
        ArrayNode groups = (ArrayNode) job.get("TaskGroups");
        return (ObjectNode) groups.get(groups.size() - 1);
    }

    /**
     * {@code alloc a0..4 [of GROUP] [job ID] [vN] [from ORDINAL] [on NODE] [DESIRED/CLIENT]}: numbered allocations, on
     * nodes with the same numbers.
     */
    private void allocations(String[] words, ObjectNode patch) throws JsonProcessingException {
        Matcher range = range(words[1]);
        Map<String, String> said = new TreeMap<>(Map.of("of", "web", "job", "web", "v", "0", "status", "run/running"));
        for (int i = 2; i < words.length; i++) {
            if (words[i].matches("v\\d+")) {
                said.put("v", words[i].substring(1));
            } else if (words[i].contains("/")) {
                said.put("status", words[i]);
            } else {
                said.put(words[i], words[++i]);
            }
        }
        int from = Integer.parseInt(said.getOrDefault("from", range.group(2)));
        String[] status = said.get("status").split("/", -1);
        for (int i = first(range); i <= last(range); i++) {
            ObjectNode row = JSON.createObjectNode();
            row.put("ID", range.group(1) + i);
            row.put("Name", said.get("job") + "." + said.get("of") + "[" + (from + i - first(range)) + "]");
            row.put("NodeID", said.getOrDefault("on", "n" + i));
            row.put("JobID", said.get("job"));
            row.put("JobVersion", Integer.parseInt(said.get("v")));
            row.put("TaskGroup", said.get("of"));
            row.put("DesiredStatus", status[0]);
            row.put("ClientStatus", status[1]);
            merge(row, numbered(patch, i));
            list("Allocations").add(row);
        }
    }

    /** {@code deployment ID vN STATUS}: belongs to the job named last. */
    private void deployment(String[] words, ObjectNode patch) {
        ObjectNode row = JSON.createObjectNode();
        row.put("ID", words[1]);
        row.put("JobID", job.get("ID").asText());
        row.put("JobVersion", Integer.parseInt(words[2].substring(1)));
        row.put("JobCreateIndex", job.get("CreateIndex").asInt());
        row.put("Status", words[3]);
        row.put("CreateIndex", 20 + list("Deployments").size());
        merge(row, patch);
        list("Deployments").add(row);
    }

    private void evaluation(String[] words, ObjectNode patch) {
        ObjectNode row = (ObjectNode) world.get("Evaluation");
        if (words.length > 1) {
            row.put("TriggeredBy", words[1]);
        }
        merge(row, patch);
    }

    private ArrayNode list(String name) {
        return (ArrayNode) world.get(name);
    }

    /** Replaces {@code #} in strings by the number of the row. */
    private static ObjectNode numbered(ObjectNode patch, int number) throws JsonProcessingException {
        return (ObjectNode) JSON.readTree(patch.toString().replace("#", Integer.toString(number)));
    }

    /** Merges objects field by field; replaces everything else. */
    private static void merge(ObjectNode into, ObjectNode patch) {
        patch.properties().forEach(field -> {
            JsonNode there = into.get(field.getKey());
            if (there instanceof ObjectNode below && field.getValue() instanceof ObjectNode change) {
                merge(below, change);
            } else {
                into.set(field.getKey(), field.getValue());
            }
        });
    }

    static Matcher range(String word) {
        Matcher range = RANGE.matcher(word);
        if (!range.matches()) {
            throw new IllegalArgumentException("no range such as a0..4: " + word);
        }
        return range;
    }

    static int first(Matcher range) {
        return Integer.parseInt(range.group(2));
    }

    static int last(Matcher range) {
        return range.group(3) == null ? first(range) : Integer.parseInt(range.group(3));
    }
}
