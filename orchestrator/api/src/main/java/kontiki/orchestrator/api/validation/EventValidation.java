package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import org.jspecify.annotations.Nullable;

/**
 * Validates Events. The rules of events.k8s.io/v1 add to those of core/v1, and their errors use the
 * field names of core/v1, as in Kubernetes (pkg/apis/core/validation/events.go). Stateless.
 */
final class EventValidation {
  private static final int NAME_MAX_BYTES = 128;
  private static final int MESSAGE_MAX_BYTES = 1_024;

  /** A field of events.k8s.io/v1, and its name in errors. */
  private record Field(String name, String reportedAs) {
    Field(String name) {
      this(name, name);
    }
  }

  private static final List<Field> DEPRECATED =
      List.of(
          new Field("deprecatedFirstTimestamp", "firstTimestamp"),
          new Field("deprecatedLastTimestamp", "lastTimestamp"),
          new Field("deprecatedCount", "count"),
          new Field("deprecatedSource", "source"));

  private static final List<Field> IMMUTABLE =
      Stream.of(
              List.of(
                  new Field("regarding", "involvedObject"),
                  new Field("reason"),
                  new Field("note", "message")),
              DEPRECATED,
              Stream.of(
                      "type",
                      "eventTime",
                      "action",
                      "related",
                      "reportingController",
                      "reportingInstance")
                  .map(Field::new)
                  .toList())
          .flatMap(List::stream)
          .toList();

  private EventValidation() {}

  static void core(ValidatedObjectView event, @Nullable JsonObject old) {
    common(event, "involvedObject", "reportingComponent", "message");
  }

  static void event(ValidatedObjectView event, @Nullable JsonObject old) {
    common(event, "regarding", "reportingController", "note");
    if (old == null || !Objects.equals(event.value("series"), old.get("series"))) {
      event.ifSet("series", EventValidation::series);
    }
    if (old == null) {
      create(event);
      return;
    }
    for (Field field : IMMUTABLE) {
      Object value = event.value(field.name());
      if (!Objects.equals(value, old.get(field.name()))) {
        event.invalid(field.reportedAs(), value, ValidatedObjectView.IMMUTABLE);
      }
    }
  }

  private static void create(ValidatedObjectView event) {
    if (!event.has("eventTime")) {
      event.required("eventTime", "");
    }
    String type = event.string("type");
    if (!type.equals("Normal") && !type.equals("Warning")) {
      event.invalid("type", "", "has invalid value: " + type);
    }
    for (Field field : DEPRECATED) {
      Object value = event.value(field.name());
      if (value != null && !(value instanceof JsonObject source && source.isEmpty())) {
        event.invalid(field.reportedAs(), "", "needs to be unset");
      }
    }
  }

  private static void series(ValidatedObjectView series) {
    if (series.number("count", 0) < 2) {
      series.invalid("count", "", "should be at least 2");
    }
    if (!series.has("lastObservedTime")) {
      series.required("lastObservedTime", "");
    }
  }

  /**
   * The rules of both APIs. The arguments are the names of the fields that they name differently.
   */
  private static void common(
      ValidatedObjectView event, String involvedObject, String controller, String message) {
    String namespace = event.child("metadata").string("namespace");
    String involved = event.child(involvedObject).string("namespace");
    boolean hasEventTime = event.has("eventTime");
    boolean matches =
        involved.isEmpty()
            ? namespace.equals("default") || hasEventTime && namespace.equals("kube-system")
            : hasEventTime || involved.equals(namespace);
    if (!matches) {
      event.invalid("involvedObject.namespace", involved, "does not match event.namespace");
    }
    if (hasEventTime) {
      event.requireNonEmpty(controller);
      LabelValidation.key(event, controller);
      for (String name : List.of("reportingInstance", "action", "reason")) {
        event.requireNonEmpty(name);
        checkLength(event, new Field(name), NAME_MAX_BYTES);
      }
      checkLength(event, new Field(message, "message"), MESSAGE_MAX_BYTES);
    }
  }

  private static void checkLength(ValidatedObjectView event, Field field, int maxBytes) {
    if (event.string(field.name()).getBytes(StandardCharsets.UTF_8).length > maxBytes) {
      event.invalid(field.reportedAs(), "", "can have at most " + maxBytes + " characters");
    }
  }
}
