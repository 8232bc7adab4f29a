package kontiki.orchestrator.cli.modify;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ManifestReader;
import kontiki.orchestrator.cli.client.ObjectPatch;
import kontiki.orchestrator.cli.client.ResourceArgument;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import kontiki.orchestrator.client.ApiException;
import kontiki.pki.ca.TerminalWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kontiki ctl edit}: opens an object in an editor, and sends the changed fields as a patch.
 * The file is deleted only once the server has its changes, or if it has none.
 */
@Command(
    name = "edit",
    description = {
      "Change an object in your editor.",
      "After a mistake, the editor opens again. Changes that cannot be saved stay in a file."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl edit deployment/web",
      "  kontiki ctl edit configmap settings --editor nano"
    })
public final class EditCommand extends AbstractCtlCommand {
  private static final boolean WINDOWS = File.separatorChar == '\\';
  private static final String INSTRUCTIONS =
      "# Change the object, save it and quit. To cancel, delete all lines.";
  private static final String STATUS = "# Status: ";

  /** Has two lines in every round, so that the line numbers in an error stay right. */
  private static final Pattern HEADER =
      Pattern.compile("\\A\uFEFF?(" + Pattern.quote(INSTRUCTIONS) + "\\R)?(" + STATUS + ".*\\R)?");

  @Parameters(
      arity = "1..*",
      paramLabel = "TYPE NAME | TYPE/NAME",
      description = "The object to edit.")
  private List<String> arguments = List.of();

  @Option(
      names = "--editor",
      paramLabel = "COMMAND",
      description =
          "The editor (default: $KUBE_EDITOR, then $EDITOR, then vi or on Windows notepad).")
  private @Nullable String editor;

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CtlApiConnection session = cluster.open()) {
      ResourceArgument target = ResourceArgument.one(session.discovery(), arguments);
      CtlFetchedObject object =
          CtlFetchedObject.get(session, target.resource(), target.requireName());
      object.object("metadata").remove("managedFields");
      String original = Yaml.write(object.json());
      Path file = newFile("not saved yet", original);
      try {
        edit(session, object, file, original);
      } catch (IOException | RuntimeException e) {
        err().println("Your changes are in " + file);
        throw e;
      }
      Files.deleteIfExists(file);
      return 0;
    }
  }

  /** Returns once the object is saved or the user has cancelled, and throws otherwise. */
  private void edit(CtlApiConnection session, CtlFetchedObject object, Path file, String original)
      throws IOException, InterruptedException {
    String rejected = null;
    while (true) {
      runEditor(file);
      String text = ManifestReader.text(file.toString());
      String body = HEADER.matcher(text).replaceFirst("");
      if (body.equals(original)
          || body.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
        err().println("Edit cancelled, no changes made.");
        return;
      }
      if (body.equals(rejected)) {
        throw new IllegalArgumentException(
            "the edit was cancelled, because the file still has the same mistake");
      }
      try {
        save(session, object, EditedObject.parse(text, object.json()));
        return;
      } catch (ApiException | IllegalArgumentException e) {
        if (e instanceof ApiException failure && failure.code() != 400 && failure.code() != 422) {
          throw e;
        }
        String message = String.valueOf(e.getMessage());
        err().println("error: " + message);
        rejected = body;
        // Overwriting the file would lose it if the disk were full.
        Files.move(newFile(message, body), file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private void save(CtlApiConnection session, CtlFetchedObject object, JsonObject edited) {
    // The UID keeps the changes from being applied to a new object of the same name.
    JsonObject withoutUid = object.json().deepCopy();
    edited
        .ensureObject("metadata")
        .putUnlessNull("uid", withoutUid.ensureObject("metadata").remove("uid"));
    if (edited.equals(object.json())) {
      out().println(ObjectPrinter.name(edited) + " skipped");
      return;
    }
    String path = object.path() + "?fieldManager=kontiki-edit&fieldValidation=Strict";
    JsonObject saved =
        session.patch(path, object.kind(), ObjectPatch.of(withoutUid, edited, withoutUid));
    out().println(ObjectPrinter.name(saved) + " edited");
  }

  /** Returns a file that only this user can read. */
  private static Path newFile(String status, String body) throws IOException {
    String line = TerminalWriter.escape(status).replaceAll("\\R", " ");
    return Files.writeString(
        Files.createTempFile("kontiki-edit-", ".yaml"),
        INSTRUCTIONS + "\n" + STATUS + line + "\n" + body);
  }

  private void runEditor(Path file) throws IOException, InterruptedException {
    String command =
        Stream.of(editor, System.getenv("KUBE_EDITOR"), System.getenv("EDITOR"))
            .filter(one -> one != null && !one.isBlank())
            .findFirst()
            .orElse(WINDOWS ? "notepad" : "vi");
    err().flush();
    ProcessBuilder process =
        WINDOWS
            ? new ProcessBuilder("cmd", "/s", "/c", "\"" + command + " \"" + file + "\"\"")
            : new ProcessBuilder("sh", "-c", command + " \"$1\"", "sh", file.toString());
    int code = process.inheritIO().start().waitFor();
    if (code != 0) {
      throw new IOException(
          "the editor '%s' exited with code %d; to use another, set EDITOR"
              .formatted(command, code));
    }
  }
}
