package dev.steppe.jobspec;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import java.util.Base64;

/** What was handed to a parameterized job when this job was dispatched from it. */
public final class DispatchedPayload {
    static final String FIELD = "Payload";

    private DispatchedPayload() {}

    /** The payload of {@code job}; empty if it has none. */
    public static byte[] of(Job job) throws OperatingFault {
        if (job.opaque().lengthBytes() == 0) {
            return new byte[0];
        }
        try {
            return JsonText.parse(job.opaque().bytes()) instanceof Json.Obj fields
                            && fields.field(FIELD) instanceof Json.Text payload
                    ? Base64.getDecoder().decode(payload.value())
                    : new byte[0];
        } catch (JsonText.Refused | IllegalArgumentException e) {
            throw new OperatingFault("the payload of job " + job.key() + " cannot be read: " + e.getMessage(), e);
        }
    }
}
