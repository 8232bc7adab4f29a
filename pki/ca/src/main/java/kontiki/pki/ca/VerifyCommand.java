package kontiki.pki.ca;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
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
final class VerifyCommand implements Callable<Integer> {
  private static final int DEFECTS = 1;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiCommand.Place place = new PkiCommand.Place();

  @Option(
      names = "--connect",
      paramLabel = "HOST:PORT",
      description = "Check this server instead of the files.")
  private @Nullable String server;

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    PkiDirectory directory = PkiDirectory.open(place.path());
    Instant now = InstantSource.system().instant();
    if (server != null) {
      return look(server, KnownSets.of(directory), now, out) ? 0 : DEFECTS;
    }
    List<String> defects = PkiVerifier.verify(directory, now);
    defects.forEach(out::println);
    if (defects.isEmpty()) {
      out.println(place.path() + ": all certificates and keys are valid");
    }
    return defects.isEmpty() ? 0 : DEFECTS;
  }

  private boolean look(String where, KnownSets sets, Instant now, PrintWriter out) {
    int colon = where.lastIndexOf(':');
    String port = where.substring(colon + 1);
    if (colon < 1 || !port.matches("\\d{1,5}") || Integer.parseInt(port) > 0xffff) {
      throw new ParameterException(
          spec.commandLine(), "'" + where + "' is not of the form HOST:PORT");
    }
    String host = where.substring(0, colon).replaceAll("^\\[|]$", "");
    ShownServer shown = ShownServer.at(host, Integer.parseInt(port), ShownServer.PATIENCE);
    out.println(where + ": " + shown.protocol());
    Inspection.ofChain(shown.chain(), sets, now).forEach(out::println);
    if (!shown.askedFor().isEmpty()) {
      out.println(
          "the server requests a client certificate issued by "
              + String.join(" or ", shown.askedFor()));
    }
    boolean trusted = false;
    for (CertificateSet set : sets.sets().keySet()) {
      String why = shown.refusal(sets, set, now).orElse("");
      out.println(set.directory() + (why.isEmpty() ? ": trusted" : ": not trusted: " + why));
      trusted |= why.isEmpty();
    }
    return trusted;
  }
}
