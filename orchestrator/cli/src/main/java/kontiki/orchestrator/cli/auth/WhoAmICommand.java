package kontiki.orchestrator.cli.auth;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.output.TableFormatter;
import picocli.CommandLine.Command;

/** {@code kontiki ctl auth whoami}: prints the result of a SelfSubjectReview. */
@Command(
    name = "whoami",
    description = "Show the user and the groups that the API server authenticates you as.",
    footer = {"", "Examples:", "  kontiki ctl auth whoami --kubeconfig alice.yaml"})
final class WhoAmICommand extends AbstractCtlCommand {
  @Override
  public Integer call() throws IOException {
    try (CtlApiConnection session = cluster.open()) {
      JsonObject review =
          JsonObject.of("apiVersion", "authentication.k8s.io/v1", "kind", "SelfSubjectReview");
      JsonObject user =
          session
              .send(
                  "POST",
                  "/apis/authentication.k8s.io/v1/selfsubjectreviews",
                  CtlApiConnection.JSON,
                  review)
              .objectOrEmpty("status", "userInfo");
      List<List<String>> rows = new ArrayList<>();
      rows.add(List.of("ATTRIBUTE", "VALUE"));
      rows.add(List.of("Username", user.string("username", "")));
      if (!user.string("uid", "").isEmpty()) {
        rows.add(List.of("UID", user.string("uid", "")));
      }
      rows.add(List.of("Groups", CanICommand.cell(user.strings("groups"))));
      JsonObject extra = user.objectOrEmpty("extra");
      extra.keys().stream()
          .sorted()
          .forEach(key -> rows.add(List.of("Extra: " + key, CanICommand.cell(extra.strings(key)))));
      out().print(new TableFormatter().align(rows));
      out().flush();
      return 0;
    }
  }
}
