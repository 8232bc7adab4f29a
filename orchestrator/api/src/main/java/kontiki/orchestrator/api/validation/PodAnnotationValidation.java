package kontiki.orchestrator.api.validation;

import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.AppArmorAnnotation;

/** Validates the well-known annotations of pods and pod templates. Stateless. */
final class PodAnnotationValidation {
  static final String MIRROR = "kubernetes.io/config.mirror";
  static final String POD_SECCOMP = "seccomp.security.alpha.kubernetes.io/pod";
  static final String CONTAINER_SECCOMP_PREFIX = "container.seccomp.security.alpha.kubernetes.io/";
  private static final String DELETION_COST = "controller.kubernetes.io/pod-deletion-cost";
  private static final String LOCALHOST = "localhost/";
  private static final Set<String> SECCOMP_PROFILES =
      Set.of("runtime/default", "docker/default", "unconfined");
  private static final Set<String> APP_ARMOR_PROFILES = Set.of("", "runtime/default", "unconfined");
  private static final Pattern NUMBER = Pattern.compile("0|-?[1-9][0-9]{0,9}");

  private PodAnnotationValidation() {}

  static void check(ValidatedObjectView metadata, ValidatedObjectView spec) {
    ValidatedObjectView annotations = metadata.child("annotations");
    for (String key : annotations.fields().keys()) {
      String value = annotations.string(key);
      if (key.equals(MIRROR) && spec.string("nodeName").isEmpty()) {
        annotations.invalid(
            at(key), value, "must set spec.nodeName if mirror pod annotation is set");
      } else if (key.equals(DELETION_COST) && !isInt32(value)) {
        annotations.invalid(at(key), value, "must be a 32bit integer");
      } else if (key.equals(POD_SECCOMP) || key.startsWith(CONTAINER_SECCOMP_PREFIX)) {
        seccomp(annotations, key, value);
      } else if (key.startsWith(AppArmorAnnotation.PREFIX)) {
        appArmor(annotations, key, spec);
      }
    }
  }

  private static boolean isInt32(String text) {
    return NUMBER.matcher(text).matches() && Long.parseLong(text) == (int) Long.parseLong(text);
  }

  private static void seccomp(ValidatedObjectView annotations, String key, String profile) {
    if (profile.startsWith(LOCALHOST)) {
      VolumeValidation.localPath(annotations, key, profile.substring(LOCALHOST.length()));
    } else if (!SECCOMP_PROFILES.contains(profile)) {
      annotations.invalid(key, profile, "must be a valid seccomp profile");
    }
  }

  private static void appArmor(
      ValidatedObjectView annotations, String key, ValidatedObjectView spec) {
    String name = key.substring(AppArmorAnnotation.PREFIX.length());
    if (Stream.of("initContainers", "containers", "ephemeralContainers")
        .flatMap(list -> spec.children(list).stream())
        .noneMatch(container -> container.string("name").equals(name))) {
      annotations.invalid(at(key), name, "container not found");
    }
    String profile = annotations.string(key);
    if (!APP_ARMOR_PROFILES.contains(profile) && !profile.startsWith(LOCALHOST)) {
      annotations.invalid(
          at(key), profile, "invalid AppArmor profile name: " + Json.writeText(profile));
    }
  }

  /** Checks that the AppArmor annotations and the mirror pod annotation do not change. */
  static void update(ValidatedObjectView pod, JsonObject old) {
    ValidatedObjectView annotations = pod.child("metadata").child("annotations");
    JsonObject before = old.objectOrEmpty("metadata").objectOrEmpty("annotations");
    for (String key : before.keys()) {
      if (!Objects.equals(before.get(key), annotations.value(key))) {
        forbidChange(annotations, key, "remove or update");
      }
    }
    for (String key : annotations.fields().keys()) {
      if (!before.has(key)) {
        forbidChange(annotations, key, "add");
      }
    }
  }

  private static void forbidChange(ValidatedObjectView annotations, String key, String change) {
    if (key.startsWith(AppArmorAnnotation.PREFIX)) {
      annotations.forbidden(at(key), "may not " + change + " AppArmor annotations");
    } else if (key.equals(MIRROR)) {
      annotations.forbidden(at(key), "may not " + change + " mirror pod annotation");
    }
  }

  private static String at(String key) {
    return "[" + key + "]";
  }
}
