package kontiki.orchestrator.cli.auth;

import java.io.IOException;
import java.util.List;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.cli.client.CtlFetchedObject;
import kontiki.orchestrator.cli.client.ResourceDiscovery;
import kontiki.orchestrator.cli.output.ObjectPrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl certificate approve}: adds the condition Approved to CSRs. */
@Command(
    name = "approve",
    description = {
      "Approve CertificateSigningRequests.",
      "The requester gets the identity in the request, so check it first."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl get csr",
      "  kontiki ctl certificate approve node-csr-7x2lp"
    })
final class ApproveCommand extends AbstractCtlCommand {
  @Parameters(arity = "1..*", paramLabel = "NAME", description = "The requests.")
  private List<String> names = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    try (CtlApiConnection session = cluster.open()) {
      // 'get csr -o name' prints this prefix.
      String prefix = "^(csr|certificatesigningrequests?(\\.certificates\\.k8s\\.io)?)/";
      forEach(
          names,
          name ->
              approve(
                  session,
                  CtlFetchedObject.get(
                      session, ResourceDiscovery.CSRS, name.replaceFirst(prefix, ""))));
      return exitCode();
    }
  }

  private void approve(CtlApiConnection session, CtlFetchedObject request) {
    if (!request.condition("Denied").isEmpty()) {
      throw new IllegalStateException(
          "CSR " + request.name() + " has been denied: create a new request");
    }
    if (request.condition("Approved").isEmpty()) {
      JsonObject approved =
          JsonObject.of("type", "Approved", "status", "True", "reason", "KontikiApprove")
              .put("message", "This CSR was approved by kontiki ctl certificate approve.");
      request.json().ensureObject("status").ensureList("conditions").append(approved);
      session.send("PUT", request.path() + "/approval", CtlApiConnection.JSON, request.json());
    }
    out().println(ObjectPrinter.name(request.json()) + " approved");
  }
}
