package kontiki.orchestrator.controllers.objectmetrics;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import kontiki.orchestrator.client.Informer;
import kontiki.orchestrator.client.Store;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metric families of one kind. Thread-safe once all families are added. */
final class KindMetrics<T extends HasMetadata> {
  private static final Logger LOG = LoggerFactory.getLogger(KindMetrics.class);

  private record Family<T>(String name, String help, BiConsumer<T, Samples> samples) {}

  private final Informer<T> informer;
  private final String kind;
  private final List<Family<T>> families = new ArrayList<>();

  /**
   * @param kind the kind in lower case, as it appears in metric names
   */
  KindMetrics(Informer<T> informer, String kind) {
    this.informer = informer;
    this.kind = kind;
    family(
        "created",
        "Creation time, in Unix time.",
        (object, out) -> out.time(object.getMetadata().getCreationTimestamp()));
  }

  /** Adds the families that read one part of an object, such as its status. */
  final class Part<P> {
    private final Function<T, P> part;

    private Part(Function<T, P> part) {
      this.part = part;
    }

    Part<P> family(String suffix, String help, BiConsumer<P, Samples> samples) {
      KindMetrics.this.family(
          suffix, help, (object, out) -> samples.accept(part.apply(object), out));
      return this;
    }

    /** Adds a number that is 0 if the field is not set. */
    Part<P> number(String suffix, String help, Function<P, @Nullable Number> field) {
      return family(
          suffix,
          help,
          (fields, out) -> {
            Number value = field.apply(fields);
            out.add(value == null ? 0 : value.doubleValue());
          });
    }

    /** Adds a number that is 1 if the field is true, and otherwise 0. */
    Part<P> flag(String suffix, String help, Function<P, @Nullable Boolean> field) {
      return number(suffix, help, fields -> Boolean.TRUE.equals(field.apply(fields)) ? 1 : 0);
    }

    /** Adds a timestamp that has no series if the field is not set. */
    Part<P> time(String suffix, String help, Function<P, @Nullable String> field) {
      return family(suffix, help, (fields, out) -> out.time(field.apply(fields)));
    }
  }

  /**
   * @param empty creates the value for objects that lack the part
   */
  <P> Part<P> part(Function<T, @Nullable P> field, Supplier<P> empty) {
    P absent = empty.get();
    return new Part<>(object -> {
      P value = field.apply(object);
      return value == null ? absent : value;
    });
  }

  /** Adds the family {@code kube_KIND_SUFFIX}. */
  KindMetrics<T> family(String suffix, String help, BiConsumer<T, Samples> samples) {
    String name = "kube_" + kind + (suffix.isEmpty() ? "" : "_" + suffix);
    families.add(new Family<>(name, help, samples));
    return this;
  }

  KindMetrics<T> withGeneration() {
    part(HasMetadata::getMetadata, ObjectMeta::new)
        .number("metadata_generation", "Generation of the spec.", ObjectMeta::getGeneration);
    return this;
  }

  KindMetrics<T> withOwners() {
    return family("owner", "One series for each owner.", KindMetrics::owners);
  }

  private static void owners(HasMetadata object, Samples out) {
    List<OwnerReference> owners = object.getMetadata().getOwnerReferences();
    if (owners.isEmpty()) {
      out.add(1);
    }
    for (OwnerReference owner : owners) {
      String isController = String.valueOf(Boolean.TRUE.equals(owner.getController()));
      out.add(
          1,
          "owner_kind",
          owner.getKind(),
          "owner_name",
          owner.getName(),
          "owner_is_controller",
          isController);
    }
  }

  Informer<T> informer() {
    return informer;
  }

  /**
   * Writes all families from one snapshot of the cache. An object that cannot be rendered is left
   * out of that family only.
   *
   * @return the number of objects that are missing from a family, or that could not be decoded
   */
  int write(Writer out) throws IOException {
    List<T> objects = informer.store().list();
    List<String> labels = objects.stream().map(this::objectLabels).toList();
    Set<T> failed = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Family<T> family : objects.isEmpty() ? List.<Family<T>>of() : families) {
      Samples.writeHeader(out, family.name, family.help);
      for (int i = 0; i < objects.size(); i++) {
        T object = objects.get(i);
        Samples samples = new Samples();
        try {
          family.samples.accept(object, samples);
        } catch (RuntimeException e) {
          failed.add(object);
          LOG.debug("metric={} key={} event=skipped", family.name, Store.key(object), e);
          continue;
        }
        samples.write(out, family.name, labels.get(i));
      }
    }
    return failed.size() + informer.store().unreadable().size();
  }

  private String objectLabels(T object) {
    ObjectMeta meta = object.getMetadata();
    // Prometheus uses the label "job" itself.
    String nameLabel = kind.equals("job") ? "job_name" : kind;
    String uid = kind.equals("pod") ? meta.getUid() : null;
    return Samples.labels("namespace", meta.getNamespace(), nameLabel, meta.getName(), "uid", uid);
  }
}
