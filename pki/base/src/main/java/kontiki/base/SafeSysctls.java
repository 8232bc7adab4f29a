package kontiki.base;

import java.util.Set;
import java.util.regex.Pattern;

/** The sysctls that every kubelet allows, because they have no effect outside the pod. */
public final class SafeSysctls {
  public static final Set<String> NAMES =
      Set.of(
          "kernel.shm_rmid_forced",
          "net.ipv4.ip_local_port_range",
          "net.ipv4.ip_local_reserved_ports",
          "net.ipv4.ip_unprivileged_port_start",
          "net.ipv4.ping_group_range",
          "net.ipv4.tcp_fin_timeout",
          "net.ipv4.tcp_keepalive_intvl",
          "net.ipv4.tcp_keepalive_probes",
          "net.ipv4.tcp_keepalive_time",
          "net.ipv4.tcp_notsent_lowat",
          "net.ipv4.tcp_rmem",
          "net.ipv4.tcp_slow_start_after_idle",
          "net.ipv4.tcp_syncookies",
          "net.ipv4.tcp_wmem");

  private static final Pattern FOR_COMPOSE =
      Pattern.compile(
          "net\\.(core\\.somaxconn|ipv4\\.ip_forward|ipv[46]\\.conf\\.[a-z0-9]+\\."
              + "(forwarding|src_valid_mark|rp_filter|disable_ipv6|accept_ra"
              + "|(accept|send)_redirects))");

  private SafeSysctls() {}

  /**
   * Returns whether Kontiki's kubelet allows a sysctl in the pod of a Compose project. Those that
   * Kubernetes lacks change only how the pod's own interfaces and sockets treat packets.
   */
  public static boolean isSafeForCompose(String name) {
    return NAMES.contains(name) || FOR_COMPOSE.matcher(name).matches();
  }
}
