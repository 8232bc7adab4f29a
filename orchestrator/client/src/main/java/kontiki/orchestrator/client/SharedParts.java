package kontiki.orchestrator.client;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Lately;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.module.SimpleModule;

/**
 * A Jackson module that reduces the memory of cached models by interning. A value that equals a
 * recently decoded one is replaced by that instance: a string, a container, a list of tolerations,
 * or a whole pod if two controllers in one process watch it. Objects decoded this way must never be
 * modified.
 *
 * <p>A model also allocates a list or map for every collection field. A pod has about fifty, nearly
 * all empty, and these share one instance.
 */
final class SharedParts {
  private SharedParts() {}

  static JacksonModule module() {
    Lately<Object> lately = new Lately<>();
    return new SimpleModule()
        .addDeserializer(String.class, new Text(lately))
        .setDeserializerModifier(new Modifier(lately));
  }

  private static final class Text extends StdScalarDeserializer<String> {
    private final transient Lately<Object> lately;

    Text(Lately<Object> lately) {
      super(String.class);
      this.lately = lately;
    }

    @Override
    public String deserialize(JsonParser in, DeserializationContext context) {
      return (String) lately.one(in.getString());
    }
  }

  private static final class Modifier extends ValueDeserializerModifier {
    private final transient Lately<Object> lately;

    Modifier(Lately<Object> lately) {
      this.lately = lately;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> deserializer) {
      return new Part(deserializer, lately, Property.of(bean.getBeanClass()));
    }
  }

  /** A field that holds a list or a map. */
  private record Property(Method get, Method set) {
    static List<Property> of(Class<?> type) {
      List<Property> out = new ArrayList<>();
      for (Method get : type.getMethods()) {
        boolean several = get.getReturnType() == List.class || get.getReturnType() == Map.class;
        if (several && get.getParameterCount() == 0 && get.getName().startsWith("get")) {
          try {
            String name = "set" + get.getName().substring("get".length());
            out.add(new Property(get, type.getMethod(name, get.getReturnType())));
          } catch (NoSuchMethodException e) {
            // A derived property without a setter.
            continue;
          }
        }
      }
      return List.copyOf(out);
    }

    void share(Object owner, Lately<Object> lately) throws ReflectiveOperationException {
      Object value = get.invoke(owner);
      Object shared =
          switch (value) {
            case null -> null;
            case Collection<?> list when list.isEmpty() -> Collections.emptyList();
            case Map<?, ?> map when map.isEmpty() -> Collections.emptyMap();
            case ArrayList<?> list -> {
              list.trimToSize();
              yield lately.one(list);
            }
            default -> lately.one(value);
          };
      if (shared != value) {
        set.invoke(owner, shared);
      }
    }
  }

  private static final class Part extends DelegatingDeserializer {
    private final transient Lately<Object> lately;
    private final transient List<Property> properties;

    Part(ValueDeserializer<?> deserializer, Lately<Object> lately, List<Property> properties) {
      super(deserializer);
      this.lately = lately;
      this.properties = properties;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
      return new Part(deserializer, lately, properties);
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
      Object value = super.deserialize(in, context);
      if (value == null) {
        return null;
      }
      try {
        for (Property property : properties) {
          property.share(value, lately);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot call a getter or setter of a model", e);
      }
      return lately.one(value);
    }
  }
}
