package kontiki.orchestrator.api.validation;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Names;

/**
 * Validates the volume sources that pods and PVs have in common. Most sources only have required
 * fields, which the rules table lists. Stateless.
 */
final class VolumeSourceValidation {
  private static final String MULTIPLE_TYPES_MESSAGE = "may not specify more than 1 volume type";
  private static final Pattern IQN =
      Pattern.compile("iqn\\.\\d{4}-\\d{2}\\.([A-Za-z0-9.-]+)(:[^,;*&$|\\s]+)");
  private static final Pattern EUI = Pattern.compile("eui.[A-Za-z0-9]{16}");
  private static final Pattern NAA = Pattern.compile("naa.[A-Za-z0-9]{32}");
  private static final String INVALID_REGISTRY_MESSAGE =
      "must be a host:port pair or multiple pairs separated by commas";

  /** The names that Kubernetes uses in error paths when they differ from the field name. */
  private static final Map<String, String> ERROR_PATH_NAMES =
      Map.of("gcePersistentDisk", "persistentDisk");

  private static final Map<String, Consumer<ValidatedObjectView>> RULES =
      Map.ofEntries(
          Map.entry("hostPath", VolumeSourceValidation::hostPath),
          Map.entry("gcePersistentDisk", source -> disk(source, "pdName")),
          Map.entry("awsElasticBlockStore", source -> disk(source, "volumeID")),
          Map.entry("nfs", VolumeSourceValidation::nfs),
          Map.entry("iscsi", VolumeSourceValidation::iscsi),
          Map.entry("glusterfs", requireFields("endpoints", "path")),
          Map.entry("flocker", VolumeSourceValidation::flocker),
          Map.entry("rbd", VolumeSourceValidation::rbd),
          Map.entry("cinder", requireFields("volumeID").andThen(VolumeSourceValidation::secret)),
          Map.entry("cephfs", VolumeSourceValidation::monitors),
          Map.entry("quobyte", VolumeSourceValidation::quobyte),
          Map.entry("fc", VolumeSourceValidation::fibreChannel),
          Map.entry("flexVolume", VolumeSourceValidation::flexVolume),
          Map.entry("azureFile", requireFields("secretName", "shareName")),
          Map.entry("vsphereVolume", requireFields("volumePath")),
          Map.entry("photonPersistentDisk", requireFields("pdID")),
          Map.entry("portworxVolume", requireFields("volumeID")),
          Map.entry("azureDisk", VolumeSourceValidation::azureDisk),
          Map.entry("scaleIO", requireFields("gateway", "system", "volumeName")),
          Map.entry("storageos", VolumeSourceValidation::storageOs));

  private VolumeSourceValidation() {}

  /**
   * Checks that a volume has exactly one source, and validates that source.
   *
   * @param kinds the source fields, in the order in which they are checked
   * @param extraRules rules for the sources that are specific to pod volumes or to PVs
   */
  static void check(
      ValidatedObjectView volume,
      List<String> kinds,
      Map<String, Consumer<ValidatedObjectView>> extraRules) {
    boolean found = false;
    for (String kind : kinds) {
      if (volume.has(kind) && found) {
        volume.forbidden(extraTypePath(kinds, kind), MULTIPLE_TYPES_MESSAGE);
      } else if (volume.has(kind)) {
        found = true;
        ValidatedObjectView source = volume.child(kind, ERROR_PATH_NAMES.getOrDefault(kind, kind));
        extraRules.getOrDefault(kind, RULES.getOrDefault(kind, any -> {})).accept(source);
      }
    }
    if (!found) {
      volume.required("", "must specify a volume type");
    }
  }

  /** Kubernetes misspells two types of pod volumes when it reports them as a second type. */
  private static String extraTypePath(List<String> kinds, String kind) {
    boolean inPod = kinds.contains("downwardAPI");
    return switch (kind) {
      case "cephfs" -> inPod ? "cephFS" : kind;
      case "downwardAPI" -> "downwarAPI";
      default -> kind;
    };
  }

  static Consumer<ValidatedObjectView> requireFields(String... names) {
    List<String> required = Arrays.asList(names);
    return source -> required.forEach(source::requireNonEmpty);
  }

  private static void hostPath(ValidatedObjectView source) {
    if (source.requireNonEmpty("path")) {
      VolumeValidation.noBackstep(source, "path");
      source.oneOf(
          "type",
          List.of(
              "",
              "BlockDevice",
              "CharDevice",
              "Directory",
              "DirectoryOrCreate",
              "File",
              "FileOrCreate",
              "Socket"));
    }
  }

  private static void disk(ValidatedObjectView source, String name) {
    source.requireNonEmpty(name);
    long partition = source.number("partition", 0);
    if (partition < 0 || partition > 255) {
      source.invalid("partition", partition, "must be between 1 and 255, inclusive");
    }
  }

  private static void nfs(ValidatedObjectView source) {
    source.requireNonEmpty("server");
    source.requireNonEmpty("path");
    if (!source.string("path").startsWith("/")) {
      source.invalid("path", source.string("path"), "must be an absolute path");
    }
  }

  private static void iscsi(ValidatedObjectView source) {
    source.requireNonEmpty("targetPortal");
    if (source.requireNonEmpty("iqn")) {
      initiator(source, "iqn", source.string("iqn"));
    }
    source.checkRange("lun", 0, 255);
    if ((source.bool("chapAuthDiscovery") || source.bool("chapAuthSession"))
        && !source.has("secretRef")) {
      source.required("secretRef", "");
    }
    if (source.has("initiatorName")) {
      initiator(source, "initiatorname", source.string("initiatorName"));
    }
  }

  private static void initiator(ValidatedObjectView source, String field, String name) {
    boolean known = name.startsWith("iqn") || name.startsWith("eui") || name.startsWith("naa");
    if (!known) {
      source.invalid(field, name, "must be valid format starting with iqn, eui, or naa");
    } else if (!IQN.matcher(name).matches()
        && !EUI.matcher(name).matches()
        && !NAA.matcher(name).matches()) {
      source.invalid(field, name, "must be valid format");
    }
  }

  private static void flocker(ValidatedObjectView source) {
    String name = source.string("datasetName");
    boolean hasId = !source.string("datasetUUID").isEmpty();
    if (name.isEmpty() && !hasId) {
      source.required("", "one of datasetName and datasetUUID is required");
    } else if (!name.isEmpty() && hasId) {
      source.invalid(
          "", "resource", "datasetName and datasetUUID can not be specified simultaneously");
    }
    if (name.contains("/")) {
      source.invalid("datasetName", name, "must not contain '/'");
    }
  }

  private static void monitors(ValidatedObjectView source) {
    source.requireStrings("monitors", "");
  }

  private static void rbd(ValidatedObjectView source) {
    monitors(source);
    source.requireNonEmpty("image");
  }

  private static void secret(ValidatedObjectView source) {
    if (source.has("secretRef")) {
      source.child("secretRef").requireNonEmpty("name");
    }
  }

  private static void quobyte(ValidatedObjectView source) {
    String registry = source.string("registry");
    if (registry.isEmpty()) {
      source.required("registry", INVALID_REGISTRY_MESSAGE);
    } else if (source.string("tenant").length() > 64) {
      source.required("tenant", "must be a UUID and may not exceed a length of 64 characters");
    } else {
      for (String host : registry.split(",", -1)) {
        if (!host.matches("[^:]*:[^:]*|\\[[^]]*]:[^:]*")) {
          source.invalid("registry", registry, INVALID_REGISTRY_MESSAGE);
        }
      }
    }
    source.requireNonEmpty("volume");
  }

  private static void fibreChannel(ValidatedObjectView source) {
    boolean names = !source.strings("targetWWNs").isEmpty();
    boolean ids = !source.strings("wwids").isEmpty();
    if (!names && !ids) {
      source.required("targetWWNs", "must specify either targetWWNs or wwids, but not both");
    } else if (names && ids) {
      source.invalid("targetWWNs", "targetWWNs and wwids can not be specified simultaneously");
    }
    if (names && !source.has("lun")) {
      source.required("lun", "lun is required if targetWWNs is specified");
    } else if (names) {
      source.checkRange("lun", 0, 255);
    }
  }

  private static void flexVolume(ValidatedObjectView source) {
    source.requireNonEmpty("driver");
    JsonObject options = source.child("options").fields();
    for (String key : options.keys()) {
      String namespace = "." + key.split("/", 2)[0].toLowerCase(Locale.ROOT);
      if (namespace.endsWith(".kubernetes.io") || namespace.endsWith(".k8s.io")) {
        source.invalid(
            "options[" + key + "]", key, "kubernetes.io and k8s.io namespaces are reserved");
      }
    }
  }

  private static void azureDisk(ValidatedObjectView source) {
    source.requireNonEmpty("diskName");
    source.requireNonEmpty("diskURI");
    source.oneOf("cachingMode", List.of("None", "ReadOnly", "ReadWrite"));
    source.oneOf("kind", List.of("Dedicated", "Managed", "Shared"));
    String address = source.string("diskURI");
    boolean managed = source.string("kind").equals("Managed");
    if (source.has("kind") && !address.startsWith(managed ? "/subscriptions/" : "https://")) {
      source.unsupported(
          "diskURI",
          address,
          List.of(
              managed
                  ? "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}"
                  : "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"));
    }
  }

  private static void storageOs(ValidatedObjectView source) {
    source.requireFormat("volumeName", Names::dnsLabel);
    source.checkFormat("volumeNamespace", Names::dnsLabel);
    secret(source);
  }

  /** Validates a CSI driver name. */
  static void driver(ValidatedObjectView source, String name) {
    String driver = source.string(name);
    if (driver.isEmpty()) {
      source.required(name, "");
    }
    if (driver.length() > 63) {
      source.tooLong(name, 63);
    }
    source.addInvalid(name, driver, Names.dnsSubdomain(driver.toLowerCase(Locale.ROOT)));
  }
}
