package kontiki.pki.ca;

import java.io.IOException;
import java.io.PrintWriter;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import kontiki.base.cli.DryRunFlag;
import kontiki.base.cli.Step;
import kontiki.pki.ca.internal.cli.PkiCliFormats;
import kontiki.pki.ca.internal.cli.PkiDirOption;
import kontiki.pki.ca.internal.files.CaRotation;
import kontiki.pki.ca.internal.files.CaRotation.Phase;
import kontiki.pki.ca.internal.files.CaStore;
import kontiki.pki.ca.internal.files.CrlStore;
import kontiki.pki.ca.internal.files.IssuedCertificateStore;
import kontiki.pki.ca.internal.x509.SubjectIdentity;
import org.jspecify.annotations.Nullable;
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
final class PkiRotateCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @ParentCommand private PkiCommand parent = new PkiCommand();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Parameters(
      paramLabel = "SET",
      converter = PkiCliFormats.SetConverter.class,
      completionCandidates = PkiCliFormats.SetNames.class,
      description = "The set, as shown by 'kontiki pki list'.")
  private CertificateSet set = CertificateSet.STORE_PEER;

  @Option(names = "--step", description = "Run only the next phase.")
  private boolean step;

  @Option(
      names = "--phase",
      paramLabel = "N",
      description = "Like --step, but fail unless this is the next phase.")
  private @Nullable Integer expectedPhase;

  @Mixin private DryRunFlag dryRun = new DryRunFlag();

  @Override
  public Integer call() throws IOException, InterruptedException {
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    CaRotation rotation = new CaRotation(directory, set, InstantSource.system());
    PrintWriter out = spec.commandLine().getOut();
    Phase phase = rotation.phase();
    if (expectedPhase != null) {
      requireNext(phase, expectedPhase);
      step = true;
    }
    if (rotation.wouldReplaceImportedCa()) {
      out.println(
          "warning: the CA of "
              + set.directory()
              + " was imported, and the new CA is self-signed. Clients that trust only the old CA's"
              + " issuer will need the new ca.crt.");
    }
    List<Step> steps = new ArrayList<>();
    // After an interruption, it is unknown which hosts have picked up the last phase. One that is
    // half done may have left a certificate without its key, so it is completed first.
    boolean waits = phase == Phase.DROP || (phase == Phase.ISSUE && !rotation.isNewKeyActive());
    for (Phase next : EnumSet.range(phase, step ? phase : Phase.DROP)) {
      if (!step && (waits || next != phase)) {
        String effect = "Wait until the components and the other hosts have loaded the change.";
        steps.add(new Step("wait", effect, () -> awaitFollowers(directory)));
      }
      String name = next.name().toLowerCase(Locale.ROOT);
      steps.add(new Step(name, next.effect(), () -> run(directory, rotation, next)));
    }
    dryRun.runOrPrint(steps, out);
    return 0;
  }

  private void run(PkiDirectory directory, CaRotation rotation, Phase phase)
      throws IOException, InterruptedException {
    // A renewal at the same time may have used the old CA.
    while (phase == Phase.DROP && rotation.phase() == Phase.ISSUE) {
      rotation.run(Phase.ISSUE);
      awaitFollowers(directory);
    }
    if (phase == Phase.DROP && !step) {
      requireNoOldCertificates(directory);
    }
    // An interrupted second phase has passed this point, and its files may not match each other.
    if (phase != Phase.ISSUE || !rotation.isNewKeyActive()) {
      requireUpdatedCopies(directory);
    }
    rotation.run(phase);
    PrintWriter out = spec.commandLine().getOut();
    out.println(set.directory() + ": " + phase.completionMessage());
    if (phase == Phase.DROP) {
      try {
        parent.consumers().updateCopies(directory, set);
      } catch (IOException failure) {
        out.println(
            "warning: a kubeconfig works, but still trusts the old CA: " + failure.getMessage());
      }
    }
    out.flush();
  }

  private void requireUpdatedCopies(PkiDirectory directory) throws IOException {
    try {
      parent.consumers().updateCopies(directory, set);
    } catch (IOException failure) {
      throw new IOException(
          ("%s: stopped, because the rotation would lock out a user: %s. The old CA is still"
                  + " trusted: fix the file or move it away, then run the command again")
              .formatted(set.directory(), failure.getMessage()));
    }
  }

  private void requireNext(Phase next, int expected) {
    int number = List.of(Phase.values()).indexOf(next) + 1;
    if (number != expected) {
      throw new PkiException(
          set.directory()
              + ": nothing was changed: the next phase is "
              + number
              + (next == Phase.TRUST ? ", which starts a new rotation" : ""));
    }
  }

  private void awaitFollowers(PkiDirectory directory) throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    parent
        .consumers()
        .await(
            directory,
            set,
            progress -> {
              out.println(set.directory() + ": " + progress);
              out.flush();
            });
  }

  /** Removing the old CA would silently lock out the holders of certificates that it issued. */
  private void requireNoOldCertificates(PkiDirectory directory) throws IOException {
    X509Certificate ca = new CaStore(directory).bundle(set).getFirst();
    List<X509CRL> crls = new CrlStore(directory).crls(set);
    Set<String> users = new TreeSet<>();
    Set<String> reissued = new TreeSet<>();
    for (X509Certificate one :
        new IssuedCertificateStore(directory).unexpired(set, InstantSource.system().instant())) {
      if (Revocations.revoked(crls, one).isEmpty()) {
        (Certificates.isSignedBy(one, ca) ? reissued : users).add(SubjectIdentity.of(one).name());
      }
    }
    users.removeAll(reissued);
    if (!users.isEmpty()) {
      throw new PkiException(
          ("%s: both CAs are still trusted, because these users have a certificate from the"
                  + " old CA: %s: issue new certificates to them, then run the command again")
              .formatted(set.directory(), String.join(", ", users)));
    }
  }
}
