package kontiki.orchestrator.api.validation;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;
import kontiki.orchestrator.api.value.Quantity;
import org.jspecify.annotations.Nullable;

/**
 * Validates CSIDrivers, CSINodes, CSIStorageCapacities and VolumeAttachments (kubernetes,
 * pkg/apis/storage/validation). Stateless.
 */
final class CsiValidation {
  private static final int NODE_ID_MAX = 256;
  private static final int ERROR_MESSAGE_MAX = 1024;
  private static final long TOKEN_SECONDS_MIN = 600;
  private static final long TOKEN_SECONDS_MAX = 1L << 32;
  private static final long UPDATE_PERIOD_SECONDS_MIN = 10;
  private static final List<String> LIFECYCLE_MODES = List.of("Persistent", "Ephemeral");

  private CsiValidation() {}

  static void driver(ValidatedObjectView driver, @Nullable JsonObject old) {
    ValidatedObjectView spec = driver.child("spec");
    spec.oneOf("fsGroupPolicy", List.of("File", "None", "ReadWriteOnceWithFSType"));
    ListValidation.keyed(spec.children("tokenRequests"), "audience", CsiValidation::tokenRequest);
    for (String mode : spec.strings("volumeLifecycleModes")) {
      if (!LIFECYCLE_MODES.contains(mode)) {
        spec.unsupported("volumeLifecycleModes", mode, LIFECYCLE_MODES);
      }
    }
    String period = "nodeAllocatableUpdatePeriodSeconds";
    if (spec.number(period, UPDATE_PERIOD_SECONDS_MIN) < UPDATE_PERIOD_SECONDS_MIN) {
      spec.invalid(period, "must be greater than or equal to 10 seconds");
    }
    if (spec.has("serviceAccountTokenInSecrets") && !spec.has("tokenRequests")) {
      spec.invalid(
          "serviceAccountTokenInSecrets",
          "serviceAccountTokenInSecrets is set but no tokenRequests are specified");
    }
    if (old != null) {
      JsonObject before = old.objectOrEmpty("spec");
      if (spec.bool("attachRequired") != before.bool("attachRequired")) {
        // Kubernetes misspells the field in this path.
        spec.invalid(
            "attachedRequired", spec.bool("attachRequired"), ValidatedObjectView.IMMUTABLE);
      }
      spec.checkImmutable("volumeLifecycleModes", before);
    }
  }

  private static void tokenRequest(ValidatedObjectView request) {
    long seconds = request.number("expirationSeconds", TOKEN_SECONDS_MIN);
    if (seconds < TOKEN_SECONDS_MIN) {
      request.invalid("expirationSeconds", "may not specify a duration less than 10 minutes");
    } else if (seconds > TOKEN_SECONDS_MAX) {
      request.invalid("expirationSeconds", "may not specify a duration larger than 2^32 seconds");
    }
  }

  static void node(ValidatedObjectView node, @Nullable JsonObject old) {
    List<ValidatedObjectView> drivers = node.child("spec").children("drivers");
    ListValidation.keyed(drivers, "name", CsiValidation::nodeDriver);
    if (old == null) {
      return;
    }
    for (JsonObject before : old.objectOrEmpty("spec").objects("drivers")) {
      for (ValidatedObjectView driver : drivers) {
        // Only the allocatable count may change.
        if (driver.string("name").equals(before.string("name", ""))
            && !(driver.string("nodeID").equals(before.string("nodeID", ""))
                && driver.strings("topologyKeys").equals(before.strings("topologyKeys")))) {
          node.invalid("spec.drivers", driver.fields(), ValidatedObjectView.IMMUTABLE);
        }
      }
    }
  }

  private static void nodeDriver(ValidatedObjectView driver) {
    VolumeSourceValidation.driver(driver, "name");
    driver.requireNonEmpty("nodeID");
    if (driver.string("nodeID").getBytes(StandardCharsets.UTF_8).length > NODE_ID_MAX) {
      driver.invalid("nodeID", "must be " + NODE_ID_MAX + " characters or less");
    }
    driver.child("allocatable").notNegative("count");
    Set<String> keys = new HashSet<>();
    for (String key : driver.strings("topologyKeys")) {
      if (key.isEmpty()) {
        driver.required("", "");
      }
      if (!keys.add(key)) {
        driver.duplicate("", key);
      }
      driver.addInvalid("", key, Names.qualifiedName(key));
    }
  }

  static void storageCapacity(ValidatedObjectView capacity, @Nullable JsonObject old) {
    LabelValidation.selector(capacity, "nodeTopology");
    String storageClass = capacity.string("storageClassName");
    capacity.addInvalid("storageClassName", storageClass, Names.dnsSubdomain(storageClass));
    if (capacity.has("capacity") && Quantity.parse(capacity.string("capacity")).signum() < 0) {
      capacity.invalid("capacity", ValidatedObjectView.NOT_NEGATIVE);
    }
    if (old != null) {
      capacity.checkImmutable("nodeTopology", old);
      capacity.checkImmutable("storageClassName", old);
    }
  }

  static void attachment(ValidatedObjectView attachment, @Nullable JsonObject old) {
    ValidatedObjectView spec = attachment.child("spec");
    spec.requireNonEmpty("attacher");
    ValidatedObjectView source = spec.child("source");
    String volume = "persistentVolumeName";
    String exactlyOne = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
    if (source.isEmpty()) {
      source.required("", exactlyOne);
    } else if (!source.has(volume)) {
      PersistentVolumeValidation.inlineSpec(source.child("inlineVolumeSpec"));
    } else if (source.has("inlineVolumeSpec")) {
      source.forbidden("", exactlyOne);
    } else {
      source.requireNonEmpty(volume, "must specify non empty persistentVolumeName");
    }
    spec.addInvalid(
        "nodeName", spec.string("nodeName"), Names.dnsSubdomain(spec.string("nodeName")));
    if (old != null) {
      attachment.checkImmutable("spec", old);
      return;
    }
    VolumeSourceValidation.driver(spec, "attacher");
    if (source.has(volume)) {
      source.addInvalid(volume, source.string(volume), Names.dnsSubdomain(source.string(volume)));
    }
  }

  static void attachmentStatus(ValidatedObjectView attachment, @Nullable JsonObject old) {
    ValidatedObjectView status = attachment.child("status");
    StorageClassValidation.mapSize(status, "attachmentMetadata");
    for (String name : List.of("attachError", "detachError")) {
      ValidatedObjectView error = status.child(name);
      if (error.string("message").getBytes(StandardCharsets.UTF_8).length > ERROR_MESSAGE_MAX) {
        error.tooLong("message", ERROR_MESSAGE_MAX);
      }
      error.checkRange("errorCode", 0, Integer.MAX_VALUE);
    }
  }
}
