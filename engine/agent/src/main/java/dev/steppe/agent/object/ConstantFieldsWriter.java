package dev.steppe.agent.object;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.introspect.VirtualAnnotatedMember;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.VirtualBeanPropertyWriter;
import com.fasterxml.jackson.databind.util.SimpleBeanPropertyDefinition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Makes Jackson write the {@link ConstantFields} of records. Thread-safe. */
final class ConstantFieldsWriter extends BeanSerializerModifier {
    private static final long serialVersionUID = 1;

    private static final ClassValue<ObjectNode> OF_RECORD = new ClassValue<>() {
        @Override
        protected ObjectNode computeValue(Class<?> record) {
            ConstantFields declared = record.getAnnotation(ConstantFields.class);
            return declared == null ? JsonNodeFactory.instance.objectNode() : ApiJson.literal(declared.value());
        }
    };

    /** The constant fields of a record; not to be changed. */
    static ObjectNode of(Class<?> record) {
        return OF_RECORD.get(record);
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription record, List<BeanPropertyWriter> components) {
        List<BeanPropertyWriter> fields = new ArrayList<>(components);
        JavaType type = config.constructType(JsonNode.class);
        AnnotatedClass owner = record.getClassInfo();
        of(record.getBeanClass()).forEachEntry((name, value) -> {
            var member = new VirtualAnnotatedMember(owner, owner.getRawType(), name, type);
            var definition = SimpleBeanPropertyDefinition.construct(config, member, PropertyName.construct(name));
            fields.add(new Constant(definition, owner, type, value));
        });
        return fields;
    }

    private static final class Constant extends VirtualBeanPropertyWriter {
        private static final long serialVersionUID = 1;

        private final transient JsonNode value;

        Constant(BeanPropertyDefinition definition, AnnotatedClass owner, JavaType type, JsonNode value) {
            super(definition, owner.getAnnotations(), type);
            this.value = value;
        }

        @Override
        protected Object value(Object record, JsonGenerator out, SerializerProvider provider) {
            return value;
        }

        @Override
        public void serializeAsField(Object record, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeFieldName(_name);
            value.serialize(out, provider);
        }

        @Override
        public VirtualBeanPropertyWriter withConfig(
                MapperConfig<?> config, AnnotatedClass owner, BeanPropertyDefinition definition, JavaType type) {
            return this;
        }
    }
}
