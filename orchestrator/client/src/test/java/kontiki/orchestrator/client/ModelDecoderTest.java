package kontiki.orchestrator.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PartialObjectMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Supplier;
import kontiki.orchestrator.client.internal.json.ModelDecoder;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;

/** Compares the decoder with Jackson on random and on damaged objects. */
class ModelDecoderTest {
  private static final long SEED = Long.getLong("seed", 5);
  private static final List<Class<?>> KINDS =
      List.of(
          Pod.class,
          Node.class,
          Lease.class,
          Service.class,
          Secret.class,
          Event.class,
          Status.class,
          StatefulSet.class,
          CronJob.class,
          EndpointSlice.class,
          NetworkPolicy.class,
          PersistentVolume.class,
          GenericKubernetesResource.class,
          CustomResourceDefinition.class,
          PartialObjectMetadata.class);

  private final Random random = new Random(SEED);
  private final ModelDecoder plain = Json.decoder(false);
  private final ModelDecoder sharing = plain.sharing(_ -> false, item -> item);

  @Test
  void decodesAndRejectsWhatJacksonDoes() {
    int decoded = 0;
    for (int i = 0; i < 3000; i++) {
      Class<?> kind = KINDS.get(i % KINDS.size());
      String text = model(kind, 0);
      byte[] json = text.getBytes(UTF_8);
      Optional<String> expected = attempt(() -> Json.mapper().readValue(json, kind));
      for (ModelDecoder decoder : List.of(plain, sharing)) {
        assertThat(attempt(() -> decoder.read(json, kind)))
            .as("seed %d: %s %s", SEED, kind, text)
            .isEqualTo(expected);
      }
      decoded += expected.isPresent() ? 1 : 0;
    }
    assertThat(decoded).as("valid objects among 3,000").isBetween(1500, 2990);
  }

  @Test
  void damagedInputCausesOnlyTheDocumentedException() {
    for (int i = 0; i < 3000; i++) {
      byte[] json = model(Pod.class, 0).getBytes(UTF_8);
      byte[] truncated = Arrays.copyOf(json, random.nextInt(json.length));
      assertThat(attempt(() -> sharing.read(truncated, Pod.class))).as("seed %d", SEED).isEmpty();
      json[random.nextInt(json.length)] = (byte) "{}[]\",:\\n0 \0".charAt(random.nextInt(12));
      Optional<String> actual = attempt(() -> sharing.read(json, Pod.class));
      attempt(() -> Json.mapper().readValue(json, Pod.class))
          .ifPresent(expected -> assertThat(actual).as("seed %d", SEED).contains(expected));
    }
  }

  @Test
  void rejectsDeepNesting() {
    byte[] json = ("{\"not\":".repeat(100_000) + "{}" + "}".repeat(100_000)).getBytes(UTF_8);
    assertThatThrownBy(() -> plain.read(json, JSONSchemaProps.class))
        .isInstanceOf(JacksonException.class);
  }

  @Test
  void onlyASharingDecoderReturnsTheSameInstance() {
    byte[] json = "{\"metadata\":{\"name\":\"a\"},\"spec\":{\"priority\":1000}}".getBytes(UTF_8);
    assertThat(sharing.read(json, Pod.class)).isSameAs(sharing.read(json.clone(), Pod.class));

    plain.read(json, Pod.class).getMetadata().getLabels().put("a", "b");
    assertThat(plain.read(json, Pod.class).getMetadata().getLabels()).isEmpty();
  }

  /** Returns text, because an invalid Quantity throws in equals. */
  private static Optional<String> attempt(Supplier<Object> decode) {
    try {
      return Optional.of(decode.get().toString());
    } catch (JacksonException rejected) {
      return Optional.empty();
    }
  }

  private String model(Class<?> type, int depth) {
    StringJoiner fields = new StringJoiner(oneOf(",", " ,\n"), oneOf("{", "{ "), "}");
    for (Field field : type.getDeclaredFields()) {
      JsonProperty name = field.getAnnotation(JsonProperty.class);
      if (name != null && depth < 7 && random.nextInt(1 + depth) == 0) {
        fields.add(
            '"' + name.value() + oneOf("\":", "\" : ") + value(field.getGenericType(), depth + 1));
      }
    }
    if (random.nextInt(20) == 0) {
      fields.add("\"unknown\":" + oneOf("1", "{\"a\":[\"]\"]}", "\"x\"", "null"));
    }
    return fields.toString();
  }

  private String value(Type type, int depth) {
    // The decoder accepts more time formats than the one that the models prescribe.
    if (type != ZonedDateTime.class && random.nextInt(150) == 0) {
      return oneOf("null", "null", "7", "1.5", "\"7\"", "\"\"", "true", "[]", "{}");
    }
    if (type instanceof ParameterizedType generic) {
      boolean isList = generic.getRawType() == List.class;
      StringJoiner items = new StringJoiner(",", isList ? "[" : "{", isList ? "]" : "}");
      for (int i = random.nextInt(3); i > 0; i--) {
        items.add(
            (isList ? "" : string() + ":")
                + value(generic.getActualTypeArguments()[isList ? 0 : 1], depth));
      }
      return items.toString();
    }
    return switch (((Class<?>) type).getSimpleName()) {
      case "String" -> string();
      case "Integer", "Double" -> oneOf("0", "80", "-1", "2147483647");
      case "Long" -> oneOf("0", "30", "9223372036854775807");
      case "Boolean" -> oneOf("true", "false");
      case "Quantity", "IntOrString" -> oneOf("\"100m\"", "\"1\"", "1");
      case "ZonedDateTime", "MicroTime" -> "\"2026-01-02T03:04:05.000006Z\"";
      default -> model((Class<?>) type, depth);
    };
  }

  /** "Aa" and "BB" have the same hash. */
  private String string() {
    return '"' + oneOf("", "Aa", "BB", "é日本", "\\\"}\\\\", "\\u003c\\n") + '"';
  }

  private String oneOf(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
