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
final class ListCommand implements Callable<Integer> {
  static final int ALARM = 3;

  @Spec private CommandSpec spec = CommandSpec.create();
  @ParentCommand private PkiCommand parent = new PkiCommand();
  @Mixin private PkiCommand.Place place = new PkiCommand.Place();

  @Option(
      names = "--warn",
      paramLabel = "TIME",
      converter = Options.Life.class,
      description = "Warn on stderr about certificates that expire within this time, such as 30d.")
  private @Nullable Duration ahead;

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
    PkiDirectory directory = PkiDirectory.open(place.path());
    List<ListedCertificate> all = ListedCertificate.of(directory, now);
    List<String> alarms = new ArrayList<>();
    SortedMap<String, CertificateEnds> others = Collections.emptySortedMap();
    try {
      others = parent.followers().ends(directory);
    } catch (IOException away) {
      alarms.add("cannot list the certificates of other hosts: " + away.getMessage());
    }
    PrintWriter out = spec.commandLine().getOut();
    if (output == null) {
      PkiTable.of(all, others, now).forEach(out::println);
    } else {
      out.println(PkiJson.of(all, others));
    }
    if (ahead != null) {
      alarms.addAll(alarms(all, others, ahead, now));
    }
    alarms.forEach(one -> spec.commandLine().getErr().println("warning: " + one));
    return ahead == null || alarms.isEmpty() ? 0 : ALARM;
  }

  private static List<String> alarms(
      List<ListedCertificate> all,
      SortedMap<String, CertificateEnds> others,
      Duration time,
      Instant now) {
    List<String> alarms = new ArrayList<>();
    for (ListedCertificate one : all) {
      one.alarm(time, now)
          .ifPresent(why -> alarms.add(one.set().directory() + "/" + one.name() + " " + why));
    }
    others.forEach((machine, ends) -> {
      for (CertificateEnds.End one : ends.all()) {
        ListedCertificate.alarm(one.until(), time, now)
            .ifPresent(why -> alarms.add(one + " of " + machine + " " + why));
      }
    });
    return alarms;
  }
}
