package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kontiki pki init}. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Create the five CAs, and the certificates and keys of a cluster.",
      "Valid certificates are kept. A certificate that has expired or lacks a SAN is reissued with"
          + " only the SANs given. An existing CA is never replaced."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki init --dir pki --members m1",
      "  kontiki pki init --dir pki --members m1=10.0.0.1+store1.example.com,m2=10.0.0.2 \\",
      "      --nodes n1=10.0.0.11,n2=10.0.0.12 --api-server-san 10.0.0.1"
    })
public final class PkiInitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Option(
      names = "--members",
      required = true,
      split = ",",
      paramLabel = "NAME[=SAN[+SAN]]",
      description = "The etcd members, with their DNS names and IP addresses.")
  private String[] members = {};

  @Option(
      names = "--nodes",
      split = ",",
      paramLabel = "NAME[=SAN[+SAN]]",
      description = "Nodes, with their addresses.")
  private String[] nodes = {};

  @Option(
      names = "--api-server-san",
      split = ",",
      paramLabel = "SAN",
      description = "Extra DNS names and IP addresses of the API server.")
  private String[] apiServerSans = {};

  @Option(
      names = "--cluster-domain",
      defaultValue = "cluster.local",
      paramLabel = "ZONE",
      description = "DNS domain of the cluster (default: ${DEFAULT-VALUE}).")
  private String clusterDomain = "cluster.local";

  @Option(
      names = "--service-address",
      defaultValue = "10.96.0.1",
      paramLabel = "IP",
      description = "Cluster IP of the 'kubernetes' Service (default: ${DEFAULT-VALUE}).")
  private String serviceAddress = "10.96.0.1";

  @Override
  public Integer call() throws IOException {
    // An existing certificate would be reissued with the blank SAN instead of its present ones.
    for (OptionSpec option : spec.options()) {
      if (option.stringValues().stream().anyMatch(String::isBlank)) {
        throw new ParameterException(
            spec.commandLine(),
            option.longestName() + " must not be empty: give a value or omit it");
      }
    }
    ClusterPlan plan =
        new ClusterPlan(
            parse(members, ClusterPlan.Member::new),
            parse(nodes, ClusterPlan.NodePlan::new),
            List.of(apiServerSans),
            clusterDomain,
            serviceAddress);
    boolean existed = Files.exists(dirOption.path());
    PkiDirectory created = PkiDirectory.create(dirOption.path(), plan, InstantSource.system());
    int certificates = 0;
    for (CertificateSet set : CertificateSet.values()) {
      certificates += PkiVerifier.leafNames(created, set).size();
    }
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "%s: %d CAs, %d certificates and the service-account key are %s%n",
        dirOption.path(),
        CertificateSet.values().length,
        certificates,
        existed ? "complete" : "created");
    return 0;
  }

  private <T> List<T> parse(String[] all, BiFunction<String, List<String>, T> factory) {
    return Arrays.stream(all).map(one -> parse(one, factory)).toList();
  }

  private <T> T parse(String one, BiFunction<String, List<String>, T> factory) {
    int equals = one.indexOf('=');
    String name = equals < 0 ? one : one.substring(0, equals);
    List<String> sans = equals < 0 ? List.of() : List.of(one.substring(equals + 1).split("\\+"));
    if (sans.stream().anyMatch(String::isBlank)) {
      throw new ParameterException(
          spec.commandLine(), "'" + one + "' is not of the form NAME[=SAN[+SAN]]");
    }
    return factory.apply(name, sans);
  }
}
