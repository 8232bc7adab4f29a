package kontiki.node.kubelet.settings;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.SafeSysctls;

/**
 * The sysctls that pods may set (docs: "Using sysctls in a Kubernetes Cluster").
 *
 * @param unsafe those allowed besides the safe ones: names, or prefixes followed by {@code *}
 */
public record SysctlAllowlist(List<String> unsafe) {
  private static final Pattern NETWORK = Pattern.compile("net\\..*");
  private static final Pattern IPC =
      Pattern.compile(
          "fs\\.mqueue\\..*|kernel\\.(sem|shm(all|max|mni|_rmid_forced)?|msg(max|mnb|mni)?)\\*?");

  public SysctlAllowlist {
    unsafe = unsafe.stream().map(SysctlAllowlist::withDots).toList();
    for (String pattern : unsafe) {
      if (!pattern.matches("[-_./a-z0-9]+\\*?")
          || !(NETWORK.matcher(pattern).matches() || IPC.matcher(pattern).matches())) {
        throw new IllegalArgumentException(
            "allowedUnsafeSysctls: \""
                + pattern
                + "\" is not a namespaced sysctl: use names or patterns within net.*, fs.mqueue.*,"
                + " kernel.shm*, kernel.msg* and kernel.sem");
      }
    }
  }

  /**
   * Returns the name with dots as its separators. In {@code net/ipv4/conf/eth0.1/rp_filter}, the
   * dot is part of an interface name, and becomes a slash (sysctl.d(5)).
   */
  public static String withDots(String name) {
    return name.matches("[^.]*/.*")
        ? name.replace('.', '\0').replace('/', '.').replace('\0', '/')
        : name;
  }

  /** Returns a list that also allows those of these sysctls that are safe for Compose. */
  public SysctlAllowlist forCompose(List<String> sysctls) {
    return new SysctlAllowlist(
        Stream.concat(unsafe.stream(), sysctls.stream().filter(SafeSysctls::isSafeForCompose))
            .toList());
  }

  /** Returns why a pod may not set the sysctl, in the words of Kubernetes' kubelet. */
  public Optional<String> problem(String sysctl, boolean hostNetwork, boolean hostIpc) {
    String name = withDots(sysctl);
    if (!SafeSysctls.NAMES.contains(name) && unsafe.stream().noneMatch(one -> covers(one, name))) {
      return Optional.of("\"" + name + "\" not allowlisted");
    }
    boolean isNetwork = NETWORK.matcher(name).matches();
    return (isNetwork ? hostNetwork : hostIpc)
        ? Optional.of(
            "\"%s\" not allowed with host %s enabled".formatted(name, isNetwork ? "Net" : "IPC"))
        : Optional.empty();
  }

  private static boolean covers(String pattern, String name) {
    return pattern.endsWith("*")
        ? name.startsWith(pattern.substring(0, pattern.length() - 1))
        : name.equals(pattern);
  }
}
