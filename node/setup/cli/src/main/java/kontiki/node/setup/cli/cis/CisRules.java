package kontiki.node.setup.cli.cis;

import java.io.IOException;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import kontiki.node.setup.cli.cis.ComponentState.Running;
import kontiki.node.setup.cli.cis.Finding.Result;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;

/** Applies the rules that checks.txt names to a running component. */
record CisRules(FileRules files, Running component) {
  /** Throws IOException or IllegalArgumentException if a file is unreadable or invalid. */
  Finding apply(CisCheck check) throws IOException {
    List<String> arguments = check.arguments();
    String first = arguments.isEmpty() ? "" : arguments.getFirst();
    var apiServer = new ApiServerRules(component);
    return switch (check.rule()) {
      case "always" -> new Finding(Result.PASS, check.advice());
      case "exception" -> new Finding(Result.EXCEPTION, check.advice());
      case "mode" -> files.mode(component, first, arguments.get(1));
      case "public-mode" -> files.publicMode(component, first);
      case "owner" -> files.owner(component, first);
      case "datastore-owner" -> files.datastoreOwner(component, first);
      case "set" -> flags(arguments, value -> !value.isEmpty());
      case "unset" -> flags(arguments, String::isEmpty);
      case "is" -> flags(List.of(first), arguments.get(1)::equals);
      case "positive" -> flags(arguments, CisRules::isPositive);
      case "field" -> field(first, arguments.get(1)::equals);
      case "positive-field" -> field(first, CisRules::isPositive);
      case "rejects-anonymous" -> rejectsAnonymous();
      case "separate-ca" -> separateCa();
      case "proxy-metrics" -> proxyMetrics();
      case "anonymous" -> apiServer.anonymous();
      case "authorizer" -> apiServer.authorizer(first, true);
      case "no-authorizer" -> apiServer.authorizer(first, false);
      case "plugin" -> apiServer.plugin(first, true);
      case "no-plugin" -> apiServer.plugin(first, false);
      case "audit-log" -> apiServer.auditLog(first, Long.parseLong(arguments.get(1)));
      case "audit-policy" -> apiServer.auditPolicy();
      case "encryption" -> apiServer.encryption();
      case "pod-security" -> apiServer.podSecurity(first);
      default -> throw new IllegalStateException("there is no rule " + check.rule());
    };
  }

  /** Also accepts a duration. */
  private static boolean isPositive(String value) {
    return value.matches("[^-]*[1-9].*");
  }

  private Finding flags(List<String> names, Predicate<String> isRight) {
    return Finding.of(
        names.stream().map(component::flag).allMatch(isRight),
        names.stream()
            .map(name ->
                name
                    + (component.flag(name).isEmpty() ? " is not set" : "=" + component.flag(name)))
            .collect(Collectors.joining(", ")));
  }

  private Finding field(String name, Predicate<String> isRight) {
    Object found = component.responses().body().at(("kubeletconfig." + name).split("\\.", -1));
    String value = Objects.toString(found, "not set");
    return Finding.of(isRight.test(value), name + " is " + value);
  }

  private Finding rejectsAnonymous() {
    int status = component.responses().anonymousStatus();
    return Finding.of(status == 401, "an anonymous request got " + status);
  }

  private Finding separateCa() throws IOException {
    Path own = Path.of(component.flag("--trusted-ca-file"));
    Path apiServers =
        PkiDirectory.open(files.layout().pki()).caCertificate(CertificateSet.API_SERVER);
    boolean isSeparate = Collections.disjoint(keys(own), keys(apiServers));
    return Finding.of(
        isSeparate, own + (isSeparate ? " has no CA of " : " has a CA of ") + apiServers);
  }

  private static List<PublicKey> keys(Path file) throws IOException {
    return Pem.certificates(file).stream().map(X509Certificate::getPublicKey).toList();
  }

  private Finding proxyMetrics() {
    Finding clientCa = flags(List.of("--client-ca-file"), value -> !value.isEmpty());
    return clientCa.result() == Result.FAIL
        ? clientCa
        : new Finding(
            Result.EXCEPTION,
            "The API server and other nodes reach them at the node's address. Clients need a"
                + " certificate.");
  }
}
