package kontiki.pki.ca;

import java.io.IOException;
import java.io.PrintWriter;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import kontiki.pki.ca.AuthorityRotation.Phase;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code kontiki pki rotate}. */
@Command(
    name = "rotate",
    mixinStandardHelpOptions = true,
    description = {
      "Rotate the CA of a set while the cluster runs: trust both CAs, reissue all certificates with"
          + " the new CA, then stop trusting the old CA.",
      "Components that read --dir reload automatically, and the command waits for the cluster's"
          + " other hosts. If you have copied the files elsewhere, use --step and update the copies"
          + " after each phase.",
      "If the rotation is interrupted, run the command again to resume it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki rotate store-peer",
      "  # run one phase at a time",
      "  kontiki pki rotate apiserver --step"
    })
final class RotateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @ParentCommand private PkiCommand parent = new PkiCommand();
  @Mixin private PkiCommand.Place place = new PkiCommand.Place();

  @Parameters(
      paramLabel = "SET",
      converter = Options.SetName.class,
      description = "The set, as shown by 'kontiki pki list'.")
  private CertificateSet set = CertificateSet.STORE_PEER;

  @Option(names = "--step", description = "Run only the next phase.")
  private boolean step;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PkiDirectory directory = PkiDirectory.open(place.path());
    AuthorityRotation rotation = new AuthorityRotation(directory, set, InstantSource.system());
    PrintWriter out = spec.commandLine().getOut();
    Phase phase = rotation.phase();
    if (!step && phase != Phase.TRUST) {
      // After an interruption, it is unknown which hosts have picked up the last phase.
      await(directory);
    }
    while (true) {
      if (phase == Phase.DROP && !step) {
        requireNobodyElse(directory);
      }
      rotation.run(phase);
      out.println(set.directory() + ": " + phase.done());
      out.flush();
      if (step || phase == Phase.DROP) {
        return 0;
      }
      await(directory);
      phase = rotation.phase();
    }
  }

  private void await(PkiDirectory directory) throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    parent
        .followers()
        .await(
            directory,
            set,
            whom -> {
              out.println(set.directory() + ": " + whom);
              out.flush();
            });
  }

  /** Removing the old CA would silently lock out the holders of certificates that it issued. */
  private void requireNobodyElse(PkiDirectory directory) throws IOException {
    List<X509Certificate> issued =
        new IssuedCertificates(directory).all(set, InstantSource.system().instant());
    X509Certificate authority = new Authorities(directory).bundle(set).getFirst();
    String holders =
        issued.stream()
            .filter(one -> !Chains.signedBy(one, authority))
            .map(one -> Holder.of(one).name())
            .distinct()
            .collect(Collectors.joining(", "));
    if (!holders.isEmpty()) {
      throw new PkiException(
          set.directory()
              + ": both CAs are still trusted, because these users have a certificate from the old"
              + " CA: "
              + holders
              + ": issue new certificates to them, then finish with --step");
    }
  }
}
