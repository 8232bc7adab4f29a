package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.internal.inspect.InspectionReport;
import kontiki.pki.ca.internal.inspect.PkiVerifier;
import kontiki.pki.ca.internal.inspect.TlsServerProbe;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kontiki pki verify}. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Check all chains, keys, file permissions, SANs and validity periods.",
      "Prints one line per problem, and exits with code 1 if there are any.",
      "With --connect, show a server's certificates and which sets trust them, and exit with code 1"
          + " if none does."
    },
    footerHeading = "%nExamples:%n",
    footer = {"  kontiki pki verify --dir pki", "  kontiki pki verify --connect 127.0.0.1:6443"})
public final class PkiVerifyCommand implements Callable<Integer> {
  private static final int EXIT_PROBLEMS = 1;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Option(
      names = "--connect",
      paramLabel = "HOST:PORT",
      description = "Check this server instead of the files.")
  private @Nullable String server;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    Instant now = InstantSource.system().instant();
    if (server != null) {
      return verifyServer(server, TrustedCaSets.of(directory), now, out) ? 0 : EXIT_PROBLEMS;
    }
    List<String> problems = PkiVerifier.verify(directory, now);
    problems.forEach(out::println);
    if (problems.isEmpty()) {
      out.println(dirOption.path() + ": all certificates and keys are valid");
    }
    return problems.isEmpty() ? 0 : EXIT_PROBLEMS;
  }

  private boolean verifyServer(String address, TrustedCaSets sets, Instant now, PrintWriter out) {
    int colon = address.lastIndexOf(':');
    String port = address.substring(colon + 1);
    if (colon < 1 || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 0xffff) {
      throw new ParameterException(
          spec.commandLine(), "'" + address + "' is not of the form HOST:PORT");
    }
    String host = address.substring(0, colon).replaceAll("^\\[|]$", "");
    TlsServerProbe handshake =
        TlsServerProbe.probe(host, Integer.parseInt(port), TlsServerProbe.TIMEOUT);
    out.println(address + ": " + handshake.protocol());
    InspectionReport.ofChain(handshake.chain(), sets, now).forEach(out::println);
    if (!handshake.acceptedIssuers().isEmpty()) {
      out.println(
          "the server requests a client certificate issued by "
              + String.join(" or ", handshake.acceptedIssuers()));
    }
    boolean trusted = false;
    for (CertificateSet set : sets.sets().keySet()) {
      String reason = handshake.rejectionReason(sets, set, now).orElse("");
      out.println(set.directory() + (reason.isEmpty() ? ": trusted" : ": not trusted: " + reason));
      trusted |= reason.isEmpty();
    }
    return trusted;
  }
}
