package kontiki.node.setup.host.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.orchestrator.api.value.IpFamily;

/**
 * Changes and restores the host's sysctls. The original values are saved under /run, so a reboot
 * discards them together with the changes.
 *
 * @param file the original values, in the format of sysctl.conf(5)
 */
public record SavedSysctls(Path file) {
  /** The sysctls saved for all clusters on this host. */
  public static final SavedSysctls HOST =
      new SavedSysctls(ClusterDataDirLayout.ACTIVE_SPEC.resolveSibling("sysctl.before"));

  private static final Path SETTINGS = Path.of("/proc/sys");
  private static final Path LINKS = Path.of("/sys/class/net");
  private static final String IPV4_FORWARDING = "net/ipv4/ip_forward";
  private static final String IPV6_FORWARDING = "net/ipv6/conf/all/forwarding";

  /** Starts a comment that names an interface which existed before the first change. */
  private static final String LINK = "# link ";

  /** Starts a comment with a {@code name=value} that was applied. */
  private static final String APPLIED = "# applied ";

  /** Returns whether any sysctl has been changed since the host booted. */
  public boolean isPresent() {
    return Files.exists(file);
  }

  /** Returns the sysctl that enables IP forwarding for a family. */
  public static String forwarding(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4_FORWARDING : IPV6_FORWARDING;
  }

  /** Returns the current value of a sysctl such as {@code net/ipv4/ip_forward}. */
  public static String read(String name) throws IOException {
    // Read as lines: the kernel returns a setting in the first read only.
    return Files.readAllLines(SETTINGS.resolve(name)).getFirst().strip();
  }

  /** Returns the value that a sysctl had before this class first changed it. */
  public String original(String name) throws IOException {
    String saved = saved().get(name);
    return saved == null ? read(name) : saved;
  }

  /** Applies settings of the form {@code name=value}. Only the first change of each is recorded. */
  public void apply(List<String> settings) throws IOException {
    List<String> all = new ArrayList<>();
    if (settings.contains(IPV6_FORWARDING + "=1")) {
      // A host that forwards IPv6 ignores router advertisements, and would lose its default route.
      for (String name : forEachInterface("net/ipv6/conf", "accept_ra")) {
        if (read(name).equals("1")) {
          all.add(name + "=2");
        }
      }
    }
    all.addAll(settings);
    save(all);
    for (String setting : all) {
      String[] parts = setting.split("=", 2);
      write(parts[0], parts[1]);
    }
  }

  private void save(List<String> settings) throws IOException {
    Map<String, String> saved = saved();
    List<String> lines = new ArrayList<>();
    if (isPresent()) {
      lines.addAll(Files.readAllLines(file));
    } else {
      links().forEach(link -> lines.add(LINK + link));
    }
    for (String setting : settings) {
      String name = setting.substring(0, setting.indexOf('='));
      if (!saved.containsKey(name) && !setting.equals(name + "=" + read(name))) {
        lines.add(APPLIED + setting);
        for (String affected : withSideEffects(name)) {
          lines.add(affected + " = " + read(affected));
        }
      }
    }
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    ClusterSpec.writeAtomically(file, String.join("\n", lines) + "\n");
  }

  /** Returns a sysctl, followed by those that the kernel overwrites when it changes. */
  private static List<String> withSideEffects(String name) throws IOException {
    List<String> names = new ArrayList<>(List.of(name));
    if (name.equals(IPV4_FORWARDING)) {
      names.add("net/ipv4/conf/all/accept_redirects");
      names.addAll(forEachInterface("net/ipv4/conf", "forwarding"));
    } else if (name.equals(IPV6_FORWARDING)) {
      names.addAll(forEachInterface("net/ipv6/conf", "forwarding"));
    }
    return names;
  }

  private static List<String> forEachInterface(String directory, String setting)
      throws IOException {
    try (Stream<Path> links = Files.list(SETTINGS.resolve(directory))) {
      return links
          .map(link -> link.getFileName().toString())
          .filter(link -> !link.equals("all"))
          .sorted()
          .map(link -> directory + "/" + link + "/" + setting)
          .toList();
    }
  }

  /**
   * Restores the original values, except those that were changed again since. Forwarding and bridge
   * filtering stay enabled if a new bridge has appeared: Docker and libvirt need them, and do not
   * re-enable a setting that was already on when they started.
   *
   * @param inUse the IP families whose settings another cluster still needs
   * @return the bridges for which they stay enabled
   */
  public List<String> restore(Set<IpFamily> inUse) throws IOException {
    if (!isPresent()) {
      Files.deleteIfExists(DurableFiles.temporary(file));
      return List.of();
    }
    List<String> newBridges =
        newLinks().stream()
            .filter(link -> Files.exists(LINKS.resolve(link).resolve("bridge")))
            .toList();
    boolean kept = false;
    for (Map.Entry<String, String> setting : saved().entrySet()) {
      String name = setting.getKey();
      if (inUse.contains(name.startsWith("net/ipv6/") ? IpFamily.IPV6 : IpFamily.IPV4)
          || !Files.exists(SETTINGS.resolve(name))
          || read(name).equals(setting.getValue())
          || isChangedByOthers(name)) {
        continue;
      }
      if (!newBridges.isEmpty() && name.matches(".*/(ip_forward|forwarding|accept_ra|bridge-.*)")) {
        kept = true;
      } else {
        write(name, setting.getValue());
      }
    }
    if (inUse.isEmpty()) {
      Files.deleteIfExists(DurableFiles.temporary(file));
      Files.delete(file);
    }
    return kept ? newBridges : List.of();
  }

  private boolean isChangedByOthers(String name) throws IOException {
    String prefix = APPLIED + name + "=";
    String current = prefix + read(name);
    return Files.readAllLines(file).stream()
        .anyMatch(line -> line.startsWith(prefix) && !line.equals(current));
  }

  /** Returns the interfaces added since the first change, or none if that was not recorded. */
  public List<String> newLinks() throws IOException {
    List<String> lines = isPresent() ? Files.readAllLines(file) : List.of();
    return lines.contains(LINK + "lo")
        ? links().stream().filter(link -> !lines.contains(LINK + link)).toList()
        : List.of();
  }

  private static void write(String name, String value) throws IOException {
    if (!read(name).equals(value)) {
      Files.writeString(SETTINGS.resolve(name), value, StandardOpenOption.WRITE);
    }
  }

  private Map<String, String> saved() throws IOException {
    Map<String, String> saved = new LinkedHashMap<>();
    for (String line : isPresent() ? Files.readAllLines(file) : List.<String>of()) {
      String[] parts = line.split(" = ", 2);
      if (!line.startsWith("#") && parts.length == 2) {
        saved.putIfAbsent(withSlashes(parts[0]), parts[1].strip());
      }
    }
    return saved;
  }

  /** sysctl(8) prints names with dots, and a dot in the name of an interface as a slash. */
  private static String withSlashes(String name) {
    return name.startsWith("net.")
        ? name.replace('/', '\0').replace('.', '/').replace('\0', '.')
        : name;
  }

  private static List<String> links() throws IOException {
    try (Stream<Path> links = Files.list(LINKS)) {
      return links.map(link -> link.getFileName().toString()).sorted().toList();
    }
  }
}
