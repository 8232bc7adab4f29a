package kontiki.pki.ca;

import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import kontiki.pki.ca.internal.cli.PkiCliFormats;
import kontiki.pki.ca.internal.cli.PkiDirOption;
import kontiki.pki.ca.internal.inspect.CertificateJsonPrinter;
import kontiki.pki.ca.internal.inspect.CertificateTablePrinter;
import kontiki.pki.ca.internal.inspect.ListedCertificate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.Spec;

/** {@code kontiki pki list}. */
@Command(
    name = "list",
    mixinStandardHelpOptions = true,
    description = {
      "List all certificates with their expiry times and CAs.",
      "In a multi-machine cluster, the certificates of the other hosts are listed too.",
      "With --warn, exit with code 3 if a certificate has expired or expires within that time."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki list --dir pki",
      "  kontiki pki list --warn 30d >/dev/null || echo 'check the certificates'",
      "  kontiki pki list -o json"
    })
final class PkiListCommand implements Callable<Integer> {
  static final int EXIT_WARNING = 3;

  @Spec private CommandSpec spec = CommandSpec.create();
  @ParentCommand private PkiCommand parent = new PkiCommand();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Option(
      names = "--warn",
      paramLabel = "TIME",
      converter = PkiCliFormats.DurationConverter.class,
      description = "Warn on stderr about certificates that expire within this time, such as 30d.")
  private @Nullable Duration warnPeriod;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "json",
      description = "Print JSON.")
  private @Nullable String output;

  @Override
  public Integer call() throws IOException {
    if (output != null && !output.equals("json")) {
      throw new ParameterException(
          spec.commandLine(), "-o supports only json, not '" + output + "'");
    }
    Instant now = InstantSource.system().instant();
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    List<ListedCertificate> all = ListedCertificate.of(directory, now);
    List<String> warnings = new ArrayList<>();
    SortedMap<String, CertificateExpiries> others = Collections.emptySortedMap();
    try {
      others = parent.consumers().expiries(directory);
    } catch (IOException unreachable) {
      warnings.add("cannot list the certificates of other hosts: " + unreachable.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (output == null) {
      CertificateTablePrinter.format(all, others, now).forEach(out::println);
    } else {
      out.println(CertificateJsonPrinter.format(all, others));
    }
    if (warnPeriod != null) {
      warnings.addAll(warnings(all, others, warnPeriod, now));
    }
    warnings.forEach(one -> spec.commandLine().getErr().println("warning: " + one));
    return warnPeriod == null || warnings.isEmpty() ? 0 : EXIT_WARNING;
  }

  private static List<String> warnings(
      List<ListedCertificate> all,
      SortedMap<String, CertificateExpiries> others,
      Duration period,
      Instant now) {
    List<String> warnings = new ArrayList<>();
    for (ListedCertificate one : all) {
      one.warning(period, now)
          .ifPresent(
              reason -> warnings.add(one.set().directory() + "/" + one.name() + " " + reason));
    }
    others.forEach((host, expiries) -> {
      for (CertificateExpiries.Expiry one : expiries.all()) {
        ListedCertificate.warning(one.notAfter(), period, now)
            .ifPresent(reason -> warnings.add(one + " of " + host + " " + reason));
      }
    });
    return warnings;
  }
}
