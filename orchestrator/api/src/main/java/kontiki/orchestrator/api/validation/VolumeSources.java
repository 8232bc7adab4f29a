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
final class VolumeSources {
  private static final String MORE = "may not specify more than 1 volume type";
  private static final Pattern IQN =
      Pattern.compile("iqn\\.\\d{4}-\\d{2}\\.([A-Za-z0-9.-]+)(:[^,;*&$|\\s]+)");
  private static final Pattern EUI = Pattern.compile("eui.[A-Za-z0-9]{16}");
  private static final Pattern NAA = Pattern.compile("naa.[A-Za-z0-9]{32}");
  private static final String HOSTS =
      "must be a host:port pair or multiple pairs separated by commas";

  /** The names that Kubernetes uses in error paths when they differ from the field name. */
  private static final Map<String, String> CALLED = Map.of("gcePersistentDisk", "persistentDisk");

  private static final Map<String, Consumer<Part>> RULES =
      Map.ofEntries(
          Map.entry("hostPath", VolumeSources::hostPath),
          Map.entry("gcePersistentDisk", source -> disk(source, "pdName")),
          Map.entry("awsElasticBlockStore", source -> disk(source, "volumeID")),
          Map.entry("nfs", VolumeSources::nfs),
          Map.entry("iscsi", VolumeSources::iscsi),
          Map.entry("glusterfs", needs("endpoints", "path")),
          Map.entry("flocker", VolumeSources::flocker),
          Map.entry("rbd", VolumeSources::rbd),
          Map.entry("cinder", needs("volumeID").andThen(VolumeSources::secret)),
          Map.entry("cephfs", VolumeSources::monitors),
          Map.entry("quobyte", VolumeSources::quobyte),
          Map.entry("fc", VolumeSources::fibreChannel),
          Map.entry("flexVolume", VolumeSources::flexVolume),
          Map.entry("azureFile", needs("secretName", "shareName")),
          Map.entry("vsphereVolume", needs("volumePath")),
          Map.entry("photonPersistentDisk", needs("pdID")),
          Map.entry("portworxVolume", needs("volumeID")),
          Map.entry("azureDisk", VolumeSources::azureDisk),
          Map.entry("scaleIO", needs("gateway", "system", "volumeName")),
          Map.entry("storageos", VolumeSources::storageOs));

  private VolumeSources() {}

  /**
   * Checks that a volume has exactly one source, and validates that source.
   *
   * @param kinds the source fields, in the order in which they are checked
   * @param own rules for the sources that are specific to pod volumes or to PVs
   */
  static void check(Part volume, List<String> kinds, Map<String, Consumer<Part>> own) {
    boolean found = false;
    for (String kind : kinds) {
      if (volume.has(kind) && found) {
        volume.forbidden(kind, MORE);
      } else if (volume.has(kind)) {
        found = true;
        Part source = volume.part(kind, CALLED.getOrDefault(kind, kind));
        own.getOrDefault(kind, RULES.getOrDefault(kind, any -> {})).accept(source);
      }
    }
    if (!found) {
      volume.required("", "must specify a volume type");
    }
  }

  static Consumer<Part> needs(String... names) {
    List<String> needed = Arrays.asList(names);
    return source -> needed.forEach(source::present);
  }

  private static void hostPath(Part source) {
    if (source.present("path")) {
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

  private static void disk(Part source, String name) {
    source.present(name);
    long partition = source.number("partition", 0);
    if (partition < 0 || partition > 255) {
      source.invalid("partition", partition, "must be between 1 and 255, inclusive");
    }
  }

  private static void nfs(Part source) {
    source.present("server");
    source.present("path");
    if (!source.text("path").startsWith("/")) {
      source.invalid("path", source.text("path"), "must be an absolute path");
    }
  }

  private static void iscsi(Part source) {
    source.present("targetPortal");
    if (source.present("iqn")) {
      initiator(source, "iqn", source.text("iqn"));
    }
    source.within("lun", 0, 255);
    if ((source.flag("chapAuthDiscovery") || source.flag("chapAuthSession"))
        && !source.has("secretRef")) {
      source.required("secretRef", "");
    }
    if (source.has("initiatorName")) {
      initiator(source, "initiatorname", source.text("initiatorName"));
    }
  }

  private static void initiator(Part source, String field, String name) {
    boolean known = name.startsWith("iqn") || name.startsWith("eui") || name.startsWith("naa");
    if (!known) {
      source.invalid(field, name, "must be valid format starting with iqn, eui, or naa");
    } else if (!IQN.matcher(name).matches()
        && !EUI.matcher(name).matches()
        && !NAA.matcher(name).matches()) {
      source.invalid(field, name, "must be valid format");
    }
  }

  private static void flocker(Part source) {
    String name = source.text("datasetName");
    boolean hasId = !source.text("datasetUUID").isEmpty();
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

  private static void monitors(Part source) {
    if (source.texts("monitors").isEmpty()) {
      source.required("monitors", "");
    }
  }

  private static void rbd(Part source) {
    monitors(source);
    source.present("image");
  }

  private static void secret(Part source) {
    if (source.has("secretRef")) {
      source.part("secretRef").present("name");
    }
  }

  private static void quobyte(Part source) {
    String registry = source.text("registry");
    if (registry.isEmpty()) {
      source.required("registry", HOSTS);
    } else if (source.text("tenant").length() > 64) {
      source.required("tenant", "must be a UUID and may not exceed a length of 64 characters");
    } else {
      for (String host : registry.split(",", -1)) {
        if (!host.matches("[^:]*:[^:]*|\\[[^]]*]:[^:]*")) {
          source.invalid("registry", registry, HOSTS);
        }
      }
    }
    source.present("volume");
  }

  private static void fibreChannel(Part source) {
    boolean names = !source.texts("targetWWNs").isEmpty();
    boolean ids = !source.texts("wwids").isEmpty();
    if (!names && !ids) {
      source.required("targetWWNs", "must specify either targetWWNs or wwids, but not both");
    } else if (names && ids) {
      source.invalid(
          "targetWWNs",
          source.value("targetWWNs"),
          "targetWWNs and wwids can not be specified simultaneously");
    }
    if (names && !source.has("lun")) {
      source.required("lun", "lun is required if targetWWNs is specified");
    } else if (names) {
      source.within("lun", 0, 255);
    }
  }

  private static void flexVolume(Part source) {
    source.present("driver");
    JsonObject options = source.part("options").fields();
    for (String key : options.keys()) {
      String namespace = "." + key.split("/", 2)[0].toLowerCase(Locale.ROOT);
      if (namespace.endsWith(".kubernetes.io") || namespace.endsWith(".k8s.io")) {
        source.invalid(
            "options[" + key + "]", key, "kubernetes.io and k8s.io namespaces are reserved");
      }
    }
  }

  private static void azureDisk(Part source) {
    source.present("diskName");
    source.present("diskURI");
    source.oneOf("cachingMode", List.of("None", "ReadOnly", "ReadWrite"));
    source.oneOf("kind", List.of("Dedicated", "Managed", "Shared"));
    String address = source.text("diskURI");
    boolean managed = source.text("kind").equals("Managed");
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

  private static void storageOs(Part source) {
    source.presentAndFormed("volumeName", Names::dnsLabel);
    source.formed("volumeNamespace", Names::dnsLabel);
    secret(source);
  }

  /** Validates a CSI driver name. */
  static void driver(Part source, String name) {
    String driver = source.text(name);
    if (driver.isEmpty()) {
      source.required(name, "");
    }
    if (driver.length() > 63) {
      source.tooLong(name, 63);
    }
    source.named(name, driver, Names.dnsSubdomain(driver.toLowerCase(Locale.ROOT)));
  }
}
