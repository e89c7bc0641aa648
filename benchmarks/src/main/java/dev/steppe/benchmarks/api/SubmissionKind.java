package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** The ways in which a job arrives. Batch jobs have one allocation and every field, as {@code nomad job run} sends. */
public enum SubmissionKind {
    /** Each job has its own id and {@code Meta}. */
    META,
    /** Each job has its own environment as well, so that no two share a template. */
    UNIQUE,
    /** As {@link #META}, with the file that the job was made of. */
    SOURCE,
    /** A child of the job {@link #parent()}, with its own {@code Meta}. */
    DISPATCH,
    /** A service of three allocations with ports, a template and a sidecar, each with its own texts. */
    SERVICE;

    private static final String JOB = resource("batch.json");
    private static final String SERVICE_JOB = resource("service.json");
    private static final String FILE =
            resource("batch.nomad.hcl").replace("\"", "\\\"").replace("\n", "\\n");

    /** The body that submits the parent of dispatched jobs. */
    static String parent() {
        return JOB.replace("JOBID", "parent")
                .replace("\"ParameterizedJob\":null", "\"ParameterizedJob\":{\"MetaOptional\":[\"item\"]}");
    }

    String path() {
        return this == DISPATCH ? "/v1/job/parent/dispatch" : "/v1/jobs";
    }

    /** The body of a request in which {@code id} stands for everything that differs from job to job. */
    String body(String id) {
        String job = JOB.replace("JOBID", id).replace("ITEM", id);
        return switch (this) {
            case META -> job;
            case SERVICE -> SERVICE_JOB.replace("JOBID", "front-" + id);
            case UNIQUE -> job.replace("\"info\"", "\"" + id + "\"");
            case SOURCE ->
                "{\"Submission\":{\"Source\":\"" + FILE.replace("JOBID", id) + "\",\"Format\":\"hcl2\"},"
                        + job.substring(1);
            case DISPATCH -> "{\"Meta\":{\"item\":\"" + id + "\"}}";
        };
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(SubmissionKind.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }
}
