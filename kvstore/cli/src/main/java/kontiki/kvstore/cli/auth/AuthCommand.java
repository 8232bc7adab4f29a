package kontiki.kvstore.cli.auth;

import io.grpc.StatusRuntimeException;
import java.util.List;
import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.EtcdError;
import kontiki.kvstore.api.pb.AuthDisableRequest;
import kontiki.kvstore.api.pb.AuthEnableRequest;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleAddRequest;
import kontiki.kvstore.api.pb.AuthStatusRequest;
import kontiki.kvstore.api.pb.AuthStatusResponse;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.direct.UnaryKvClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "auth",
    description = "Enable or disable authentication.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AuthCommand.Enable.class, AuthCommand.Disable.class, AuthCommand.Status.class})
public final class AuthCommand extends GroupCommand {
  private static final String ROOT = "root";

  @Command(
      name = "enable",
      description = {
        "Enable authentication: every request then needs a user with a role that permits it.",
        "The root user must exist. The root role is created and granted if it is missing.",
        "Without --user, the common name of the client certificate is used as the user name."
      },
      footerHeading = "%nExample:%n",
      footer = {
        "  kontiki kv user add root",
        "  kontiki kv user add kube-apiserver --no-password",
        "  kontiki kv user grant-role kube-apiserver root",
        "  kontiki kv auth enable"
      })
  static final class Enable extends AbstractKvCommand {
    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 0, "auth enable command does not accept any arguments");
      try (var store = connection().open()) {
        try {
          enable(store);
        } catch (StatusRuntimeException e) {
          if (!EtcdError.ROOT_ROLE_NOT_EXIST.matches(e.getStatus())) {
            throw e;
          }
          store.call(
              AuthGrpc.getRoleAddMethod(), AuthRoleAddRequest.newBuilder().setName(ROOT).build());
          store.call(
              AuthGrpc.getUserGrantRoleMethod(),
              AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
          enable(store);
        }
      }
      out().line("Authentication Enabled");
    }

    private static void enable(UnaryKvClient store) {
      store.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }
  }

  @Command(
      name = "disable",
      description = "Disable authentication. Users and roles are kept.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv auth disable --user root")
  static final class Disable extends AbstractKvCommand {
    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 0, "auth disable command does not accept any arguments");
      call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
      out().line("Authentication Disabled");
    }
  }

  @Command(
      name = "status",
      description = "Show whether authentication is enabled.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv auth status")
  static final class Status extends AbstractKvCommand {
    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 0, "auth status command does not accept any arguments");
      var printer = printer();
      AuthStatusResponse status =
          call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
      printer.auth(
          status,
          "Authentication Status: "
              + status.getEnabled()
              + "\nAuthRevision: "
              + Long.toUnsignedString(status.getAuthRevision()));
    }
  }
}
