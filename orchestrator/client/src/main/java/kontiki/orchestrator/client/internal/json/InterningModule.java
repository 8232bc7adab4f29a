package kontiki.orchestrator.client.internal.json;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import kontiki.orchestrator.api.tree.Interner;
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
public final class InterningModule {
  private InterningModule() {}

  public static JacksonModule module() {
    Interner<Object> interner = new Interner<>();
    return new SimpleModule()
        .addDeserializer(String.class, new InterningStringDeserializer(interner))
        .setDeserializerModifier(new InterningModifier(interner));
  }

  private static final class InterningStringDeserializer extends StdScalarDeserializer<String> {
    private final transient Interner<Object> interner;

    InterningStringDeserializer(Interner<Object> interner) {
      super(String.class);
      this.interner = interner;
    }

    @Override
    public String deserialize(JsonParser in, DeserializationContext context) {
      return (String) interner.intern(in.getString());
    }
  }

  private static final class InterningModifier extends ValueDeserializerModifier {
    private final transient Interner<Object> interner;

    InterningModifier(Interner<Object> interner) {
      this.interner = interner;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
        DeserializationConfig config,
        BeanDescription.Supplier bean,
        ValueDeserializer<?> deserializer) {
      return new InterningBeanDeserializer(
          deserializer, interner, CollectionProperty.of(bean.getBeanClass()));
    }
  }

  /** A field that holds a list or a map. */
  private record CollectionProperty(Method get, Method set) {
    static List<CollectionProperty> of(Class<?> type) {
      List<CollectionProperty> out = new ArrayList<>();
      for (Method get : type.getMethods()) {
        boolean isCollection =
            get.getReturnType() == List.class || get.getReturnType() == Map.class;
        if (isCollection && get.getParameterCount() == 0 && get.getName().startsWith("get")) {
          try {
            String name = "set" + get.getName().substring("get".length());
            out.add(new CollectionProperty(get, type.getMethod(name, get.getReturnType())));
          } catch (NoSuchMethodException e) {
            // A derived property without a setter.
            continue;
          }
        }
      }
      return List.copyOf(out);
    }

    void intern(Object owner, Interner<Object> interner) throws ReflectiveOperationException {
      Object value = get.invoke(owner);
      Object shared =
          switch (value) {
            case null -> null;
            case Collection<?> list when list.isEmpty() -> Collections.emptyList();
            case Map<?, ?> map when map.isEmpty() -> Collections.emptyMap();
            case ArrayList<?> list -> {
              list.trimToSize();
              yield interner.intern(list);
            }
            default -> interner.intern(value);
          };
      if (shared != value) {
        set.invoke(owner, shared);
      }
    }
  }

  private static final class InterningBeanDeserializer extends DelegatingDeserializer {
    private final transient Interner<Object> interner;
    private final transient List<CollectionProperty> properties;

    InterningBeanDeserializer(
        ValueDeserializer<?> deserializer,
        Interner<Object> interner,
        List<CollectionProperty> properties) {
      super(deserializer);
      this.interner = interner;
      this.properties = properties;
    }

    @Override
    protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> deserializer) {
      return new InterningBeanDeserializer(deserializer, interner, properties);
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) {
      Object value = super.deserialize(in, context);
      if (value == null) {
        return null;
      }
      try {
        for (CollectionProperty property : properties) {
          property.intern(value, interner);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot call a getter or setter of a model", e);
      }
      return interner.intern(value);
    }
  }
}
