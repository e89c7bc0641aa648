package dev.steppe.state;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;

/** Reads the fields of a stored evaluation by which scans select, without creating its record. */
public interface EvaluationView {
    long id();

    JobKey job();

    Evaluation.Status status();

    default long createIndex() {
        return record().createIndex();
    }

    default long modifyIndex() {
        return record().modifyIndex();
    }

    Evaluation record();
}
