package dev.steppe.client.setup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.provider.DataQuery;
import dev.steppe.client.provider.DataResult;
import dev.steppe.client.provider.Providers;
import dev.steppe.client.provider.RecordValue;
import dev.steppe.client.setup.TemplateInputs.Query;
import dev.steppe.client.template.Template;
import dev.steppe.client.template.TemplateFault;
import dev.steppe.jobspec.Jackson;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What one template reads, in the order of reading: its file is written again only if that is something else. Owned by
 * one worker.
 */
final class TemplateReading implements Template.Variables {
    /** A later client must get the same text for the same value. */
    private static final ObjectWriter ORDERED = Jackson.MAPPER.writer(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS);

    private final TaskEnvironment environment;
    private final TemplateInputs inputs;
    private final StringBuilder values = new StringBuilder();
    private final boolean waitsForVariables;
    private final Set<String> unfetched = new LinkedHashSet<>();
    private boolean readsVariables;
    private boolean readsProviders;
    private boolean hasSecrets;
    private boolean isRefused;
    private boolean lacksSupply;
    /** What is lacking if the latest query has nothing for the template. */
    private String latest = "";

    private @Nullable String lack;

    /** @param waitsForVariables false collects the variables that are yet to be fetched, and lacks them */
    TemplateReading(TaskEnvironment environment, TemplateInputs inputs, boolean waitsForVariables) {
        this.waitsForVariables = waitsForVariables;
        this.environment = environment;
        this.inputs = inputs;
    }

    @Override
    public String valueOf(String name) {
        String value = environment.valueOf(name);
        values.append(name).append('=').append(value).append('\0');
        lacksSupply |= !inputs.isSupplied() && !environment.has(name);
        hasSecrets |= environment.isAdded(name);
        return value;
    }

    @Override
    public boolean isSet(String name) {
        return !valueOf(name).isEmpty() || environment.has(name);
    }

    @Override
    public @Nullable Map<String, String> items(String path) throws TemplateFault {
        readsVariables = true;
        try {
            if (!waitsForVariables && !inputs.variables().isFetched(path)) {
                unfetched.add(path);
                latest = "";
                throw TemplateFault.lacking("needs the variable " + path + ", which is on its way");
            }
            String refusal = inputs.variables().refusal(path);
            if (refusal != null) {
                lack = isRefused ? lack : refusal; // It precedes other lacks, since waiting does not end it.
                isRefused = true;
                throw TemplateFault.lacking("lacks " + refusal);
            }
            Map<String, String> found = inputs.variables().of(path);
            latest = "the variable " + path;
            hasSecrets |= found != null;
            values.append(path).append(found).append('\0');
            return found;
        } catch (DriverFault e) {
            throw new TemplateFault(e);
        }
    }

    @Override
    public @Nullable Object data(String provider, DataQuery data) throws TemplateFault {
        readsProviders = true;
        Query query = new Query(provider, data);
        try {
            DataResult result = inputs.resultOf(query);
            Object value = result instanceof DataResult.Present present ? present.value() : null;
            if (result == null || result instanceof DataResult.Failed) {
                latest = result instanceof DataResult.Failed failed ? query + " (" + failed.message() + ")" : "";
                throw TemplateFault.lacking("needs " + query + ", whose result is not known");
            }
            latest = query.toString(); // Even with a result, the function may find nothing in it.
            hasSecrets |= provider.equals(Providers.VAULT);
            values.append(data)
                    .append(ORDERED.writeValueAsString(content(value)))
                    .append('\0');
            return value;
        } catch (DriverFault e) {
            throw new TemplateFault(e);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(provider + " has returned a value that templates do not know", e);
        }
    }

    /** A secret without what differs from one request to the next, in the form that earlier releases have hashed. */
    private static @Nullable Object content(@Nullable Object value) {
        if (!(value instanceof RecordValue secret && secret.containsKey("RequestID"))) {
            return value;
        }
        Map<String, @Nullable Object> fields = new TreeMap<>(secret);
        fields.keySet().removeAll(Set.of("RequestID", "WrapInfo"));
        fields.replace("Auth", RecordValue.NIL, null);
        return fields;
    }

    @Override
    public void onFirstLack() {
        lack = isRefused ? lack : latest;
    }

    /** The variables that the template has reached without waiting for them. */
    Set<String> unfetched() {
        return unfetched;
    }

    @Override
    public boolean hasSecrets() {
        return hasSecrets;
    }

    String values() {
        return values.toString();
    }

    boolean readsVariables() {
        return readsVariables;
    }

    /** Whether it has reached a variable that the task may not read. */
    boolean isRefused() {
        return isRefused;
    }

    boolean readsProviders() {
        return readsProviders;
    }

    /** Whether it has read a variable that a prerequisite may yet set, so that its text does not count. */
    boolean lacksSupply() {
        return lacksSupply;
    }

    /**
     * What the template lacks if it has stopped with a transient fault: empty if a response is on its way, and null if
     * the fault has another cause.
     */
    @Nullable
    String lack() {
        return lack;
    }
}
