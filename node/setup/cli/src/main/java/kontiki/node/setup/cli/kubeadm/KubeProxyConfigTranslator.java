package kontiki.node.setup.cli.kubeadm;

import java.util.Set;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * Translates the KubeProxyConfiguration in a kubeadm file. Only the IPVS scheduler is used: the
 * mode is a setting of each host, with its own flag. Pure.
 */
final class KubeProxyConfigTranslator {
  static final String KIND = "KubeProxyConfiguration";

  /**
   * The fields of kubeproxy.config.k8s.io/v1alpha1, except nodePortAddresses. The addresses for
   * health and metrics do not matter, because Kontiki's proxy serves no client without credentials.
   */
  private static final Set<String> IGNORED =
      Set.of(
          ("apiVersion kind bindAddress bindAddressHardFail clientConnection clusterCIDR"
                  + " configSyncPeriod conntrack detectLocal detectLocalMode enableProfiling"
                  + " featureGates healthzBindAddress hostnameOverride iptables ipvs logging"
                  + " metricsBindAddress mode nftables oomScoreAdj portRange"
                  + " showHiddenMetricsForVersion udpIdleTimeout windowsRunAsService winkernel")
              .split(" "));

  private KubeProxyConfigTranslator() {}

  static void translate(JsonObject document, FlagsFromKubeadmConfig translation) {
    String scheduler = document.stringOrEmpty("ipvs", "scheduler");
    if (!scheduler.isEmpty()) {
      translation
          .flags()
          .add(
              new FlagsFromKubeadmConfig.Flag(
                  ConfigurableComponent.PROXY.flag(), "ipvs-scheduler=" + scheduler));
      translation
          .ignored()
          .add("all of " + KIND + " except ipvs.scheduler, which needs --proxy-mode ipvs");
    } else if (!document.isEmpty()) {
      translation.ignored().add("all of " + KIND);
    }
    if (Boolean.FALSE.equals(document.at("iptables", "localhostNodePorts"))) {
      translation
          .refused()
          .put(
              KIND + ".iptables.localhostNodePorts",
              "node ports are open on 127.0.0.1, except with --proxy-mode ipvs");
    }
    document.forEach((name, value) -> {
      if (!IGNORED.contains(name) && !KubeadmFile.isEmpty(value)) {
        translation
            .refused()
            .put(
                KIND + "." + name,
                name.equals("nodePortAddresses")
                    ? "the addresses of node ports cannot be chosen; use a firewall"
                    : KubeadmFile.UNKNOWN_FIELD);
      }
    });
  }
}
