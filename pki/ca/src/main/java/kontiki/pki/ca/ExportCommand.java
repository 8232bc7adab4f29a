package kontiki.pki.ca;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki export}. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Export a certificate, its key and the CA as one file: a PKCS #12 file for browsers and Java,"
          + " or a kubeconfig.",
      "Only the file's owner can read it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki export alice.crt --pkcs12 alice.p12",
      "  kontiki pki export alice.crt --kubeconfig alice.kubeconfig --server https://10.0.0.5:6443",
      "  kontiki pki export store-client/kv --pkcs12 kv.p12 --passphrase-file secret"
    })
final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiCommand.Place place = new PkiCommand.Place();
  @Mixin private Passphrase passphrase = new Passphrase();

  @Parameters(
      paramLabel = "SET/NAME|FILE",
      description = "A name from 'kontiki pki list', or a .crt file with its .key next to it.")
  private String what = "";

  @ArgGroup(multiplicity = "1")
  private Form form = new Form();

  @Option(
      names = "--server",
      paramLabel = "URL",
      description = "URL of the API server, for a kubeconfig.")
  private @Nullable String server;

  /** The mutually exclusive output options. */
  static final class Form {
    @Option(names = "--pkcs12", paramLabel = "FILE", description = "Write a PKCS #12 file.")
    private @Nullable Path pkcs12;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Write a kubeconfig.")
    private @Nullable Path kubeconfig;
  }

  @Override
  public Integer call() throws IOException {
    PkiDirectory directory = PkiDirectory.open(place.path());
    Holding holding = Holding.of(what, directory);
    KnownSets sets = KnownSets.of(directory);
    X509Certificate own = holding.chain().getFirst();
    CertificateSet set =
        sets.signerOf(own)
            .orElseThrow(() ->
                new PkiException(
                    what + ": not signed by any CA in " + place.path() + ": check --dir"));
    List<X509Certificate> authorities =
        Objects.requireNonNull(sets.sets().get(set), "certificate set").authorities();
    Path file =
        Objects.requireNonNull(form.pkcs12 == null ? form.kubeconfig : form.pkcs12, "output file");
    PkiFiles.requireFree(file);
    PkiFiles.writePrivate(
        file,
        form.pkcs12 == null
            ? kubeconfig(holding, set, authorities).getBytes(StandardCharsets.UTF_8)
            : Pkcs12.write(holding, authorities, passphrase.chosen(what)));
    PrintWriter out = spec.commandLine().getOut();
    out.println(file + ": " + Holder.of(own) + ", with the CA of " + set.directory());
    return 0;
  }

  private String kubeconfig(
      Holding holding, CertificateSet set, List<X509Certificate> authorities) {
    if (server == null || !server.startsWith("https://")) {
      throw new ParameterException(
          spec.commandLine(), "--kubeconfig requires --server https://HOST:PORT");
    }
    if (set != CertificateSet.API_SERVER) {
      throw new PkiException(
          what
              + ": belongs to the set "
              + set.directory()
              + ": a kubeconfig needs a certificate of the set apiserver");
    }
    return Kubeconfig.write(
        Holder.of(holding.chain().getFirst()).name(),
        server,
        pem(authorities),
        pem(holding.chain()),
        Pem.encode(holding.key()));
  }

  private static String pem(List<X509Certificate> certificates) {
    return certificates.stream().map(Pem::encode).collect(Collectors.joining());
  }
}
