package kontiki.orchestrator.apiserver.options;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kontiki.orchestrator.api.value.IpAddresses;
import kontiki.orchestrator.apiserver.monitoring.MetricsJob;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings.ClientTls;
import kontiki.orchestrator.apiserver.monitoring.MetricsTargetSettings.Component;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Flags for the components that {@code /metrics/targets} lists and relays. */
public final class MetricsTargetOptions {
  private static final int MAX_PORT = 65_535;
  private static final String SERVICE_JOBS = "kube-controller-manager|kube-scheduler";
  private static final Pattern TARGET =
      Pattern.compile("(" + SERVICE_JOBS + "|etcd|kontiki-gateway)=\\[?(.+?)]?:([1-9]\\d{0,4})");

  @Option(
      names = "--metrics-target",
      paramLabel = "JOB=IP:PORT",
      description =
          "A component of this control plane to list and relay under /metrics/targets. JOB is"
              + " kube-controller-manager, kube-scheduler, etcd or kontiki-gateway. Repeatable.")
  private List<String> targets = List.of();

  @Option(
      names = "--metrics-service",
      paramLabel = "JOB",
      description =
          "Create a Service in kube-system for kube-controller-manager or kube-scheduler, which"
              + " must also listen on --advertise-address. Repeatable.")
  private List<String> services = List.of();

  @Option(
      names = "--metrics-proxy-port",
      paramLabel = "PORT",
      description = "The port of every node's proxy and DNS metrics. Default: do not list them.")
  private int proxyPort;

  @Option(
      names = "--metrics-client-certificate",
      paramLabel = "FILE",
      description = "Client certificate for the proxies and the metrics targets other than etcd.")
  private @Nullable Path certificate;

  @Option(
      names = "--metrics-client-key",
      paramLabel = "FILE",
      description = "Private key of the metrics client certificate.")
  private @Nullable Path key;

  @Option(
      names = "--metrics-certificate-authority",
      paramLabel = "FILE",
      description = "CA of the serving certificates of those targets.")
  private @Nullable Path caFile;

  public MetricsTargetSettings settings() {
    if (proxyPort < 0 || proxyPort > MAX_PORT) {
      throw new IllegalArgumentException("--metrics-proxy-port: must be from 0 to " + MAX_PORT);
    }
    List<Component> components = targets.stream().map(MetricsTargetOptions::component).toList();
    Set<MetricsJob> jobs =
        services.stream().map(job -> service(job, components)).collect(Collectors.toSet());
    boolean needsTls =
        proxyPort != 0 || components.stream().anyMatch(one -> one.job() != MetricsJob.ETCD);
    return new MetricsTargetSettings(components, jobs, proxyPort, needsTls ? tls() : null);
  }

  private static Component component(String text) {
    Matcher parts = TARGET.matcher(text);
    if (!parts.matches()
        || !IpAddresses.isAddress(parts.group(2))
        || Integer.parseInt(parts.group(3)) > MAX_PORT) {
      throw new IllegalArgumentException(
          "--metrics-target: \""
              + text
              + "\" is not of the form JOB=IP:PORT with a known job, such as"
              + " kube-scheduler=127.0.0.1:10259");
    }
    return new Component(
        MetricsJob.ofLabel(parts.group(1)).orElseThrow(),
        IpAddresses.canonical(parts.group(2)),
        Integer.parseInt(parts.group(3)));
  }

  private static MetricsJob service(String label, List<Component> components) {
    return components.stream()
        .map(Component::job)
        .filter(job -> job.label().equals(label) && label.matches(SERVICE_JOBS))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--metrics-service: must be kube-controller-manager or kube-scheduler, and have a"
                    + " --metrics-target"));
  }

  private ClientTls tls() {
    if (certificate == null || key == null || caFile == null) {
      throw new IllegalArgumentException(
          "--metrics-target and --metrics-proxy-port require --metrics-client-certificate,"
              + " --metrics-client-key and --metrics-certificate-authority");
    }
    return new ClientTls(
        ApiServerFlagParser.file("--metrics-certificate-authority", caFile),
        ApiServerFlagParser.file("--metrics-client-certificate", certificate),
        ApiServerFlagParser.file("--metrics-client-key", key));
  }
}
