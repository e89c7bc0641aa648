package dev.steppe.model.refusal;

import dev.steppe.model.placement.AllocationId;

/** Writes the ids in a message as its reader can look them up. */
public interface IdFormat {
    /** The ids of the Java API. */
    IdFormat ENGINE = new IdFormat() {
        @Override
        public String text(AllocationId id) {
            return id.toString();
        }

        @Override
        public String evaluationText(long id) {
            return Long.toString(id);
        }

        @Override
        public String deploymentText(long id) {
            return Long.toString(id);
        }

        @Override
        public String nodeText(String nodeId) {
            return nodeId;
        }
    };

    /** The id of an allocation. */
    String text(AllocationId id);

    /** The id of an evaluation. */
    String evaluationText(long id);

    /** The id of a deployment. */
    String deploymentText(long id);

    /** The id of a node. */
    String nodeText(String nodeId);
}
