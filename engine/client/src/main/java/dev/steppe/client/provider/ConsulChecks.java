package dev.steppe.client.provider;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Sums up the checks of an instance in Consul, as templates see them. */
public final class ConsulChecks {
    private ConsulChecks() {}

    /** Whether {@code value} is the record of a check. */
    public static boolean isCheck(@Nullable Object value) {
        return value instanceof RecordValue record && record.containsKey("CheckID");
    }

    /** One of {@code passing}, {@code warning}, {@code critical} and {@code maintenance}. */
    public static String worstStatus(List<?> checks) {
        String worst = "passing";
        for (Object check : checks) {
            String id = String.valueOf(((RecordValue) check).get("CheckID"));
            String status = String.valueOf(((RecordValue) check).get("Status"));
            if (id.equals("_node_maintenance") || id.startsWith("_service_maintenance:")) {
                return "maintenance";
            } else if (!status.equals("passing") && !worst.equals("critical")) {
                worst = status.equals("warning") ? status : "critical";
            }
        }
        return worst;
    }
}
