package kontiki.kvstore.cli.auth;

import java.util.List;
import kontiki.base.cli.GroupCommand;
import kontiki.kvstore.api.pb.AuthGrpc;
import kontiki.kvstore.api.pb.AuthRoleGetRequest;
import kontiki.kvstore.api.pb.AuthUserAddRequest;
import kontiki.kvstore.api.pb.AuthUserChangePasswordRequest;
import kontiki.kvstore.api.pb.AuthUserDeleteRequest;
import kontiki.kvstore.api.pb.AuthUserGetRequest;
import kontiki.kvstore.api.pb.AuthUserGrantRoleRequest;
import kontiki.kvstore.api.pb.AuthUserListRequest;
import kontiki.kvstore.api.pb.AuthUserRevokeRoleRequest;
import kontiki.kvstore.api.pb.UserAddOptions;
import kontiki.kvstore.cli.AbstractKvCommand;
import kontiki.kvstore.cli.KvCommandException;
import kontiki.kvstore.cli.PasswordReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "user",
    description = "Manage users.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      UserCommand.Add.class,
      UserCommand.Get.class,
      UserCommand.ListUsers.class,
      UserCommand.Delete.class,
      UserCommand.Passwd.class,
      UserCommand.GrantRole.class,
      UserCommand.RevokeRole.class
    })
public final class UserCommand extends GroupCommand {

  /** Base class for the commands that read a new password. */
  abstract static class NewPasswordCommand extends AbstractKvCommand {
    @Option(
        names = "--interactive",
        arity = "0..1",
        fallbackValue = "true",
        paramLabel = "true|false",
        description = "Prompt on a terminal (default), or read a line from standard input.")
    private boolean interactive = true;

    final String newPassword(String user) {
      return interactive ? PasswordReader.readNew(user, in()) : PasswordReader.readLine(in());
    }
  }

  @Command(
      name = "add",
      description = {
        "Create a user. The password is prompted for on a terminal, or else read from the first"
            + " line",
        "of standard input. A password on the command line is visible to all users of the host."
      },
      footerHeading = "%nExamples:%n",
      footer = {
        "  kontiki kv user add ann",
        "  kontiki kv user add ann --interactive=false < password-file",
        "  kontiki kv user add kube-apiserver --no-password     certificate authentication only"
      })
  static final class Add extends NewPasswordCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME[:PASSWORD]", description = "The user name.")
    private List<String> arguments = List.of();

    @Option(
        names = "--new-user-password",
        paramLabel = "PASSWORD",
        description = "The password. Visible in the process list.")
    private String password = "";

    @Option(
        names = "--no-password",
        description = "Create the user without a password, for certificate authentication only.")
    private boolean noPassword;

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "user add command requires user name as its argument");
      var _ = options().credentials();
      var request = request();
      callAndPrint(AuthGrpc.getUserAddMethod(), request, "User " + request.getName() + " created");
    }

    private AuthUserAddRequest request() {
      String name = arguments.getFirst();
      var request =
          AuthUserAddRequest.newBuilder()
              .setName(name)
              .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword));
      int colon = name.indexOf(':');
      if (noPassword) {
        return request.build();
      }
      if (!password.isEmpty()) {
        return request.setPassword(password).build();
      }
      if (colon == 0) {
        throw KvCommandException.badArguments("empty user name is not allowed");
      }
      return colon > 0
          ? request.setName(name.substring(0, colon)).setPassword(name.substring(colon + 1)).build()
          : request.setPassword(newPassword(name)).build();
    }
  }

  @Command(
      name = "get",
      description = "Show a user's roles.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv user get ann --detail")
  static final class Get extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The user name.")
    private List<String> arguments = List.of();

    @Option(names = "--detail", description = "Also show the permissions of each role.")
    private boolean detail;

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "user get command requires user name as its argument");
      var printer = printer();
      String name = arguments.getFirst();
      try (var store = connection().open()) {
        var user =
            store.call(
                AuthGrpc.getUserGetMethod(), AuthUserGetRequest.newBuilder().setName(name).build());
        if (!detail) {
          var roles = new StringBuilder();
          user.getRolesList().forEach(role -> roles.append(' ').append(role));
          printer.auth(user, "User: " + name + "\nRoles:" + roles);
          return;
        }
        out().line("User: " + name);
        for (String role : user.getRolesList()) {
          out().line("");
          var request = AuthRoleGetRequest.newBuilder().setRole(role).build();
          var found = store.call(AuthGrpc.getRoleGetMethod(), request);
          printer.auth(found, RoleCommand.format(role, found));
        }
      }
    }
  }

  @Command(
      name = "list",
      description = "List all users.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv user list")
  static final class ListUsers extends AbstractKvCommand {
    @Parameters(arity = "0..*", hidden = true)
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 0, "user list command requires no arguments");
      var printer = printer();
      var users = call(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
      RoleCommand.printNames(printer, users, users.getUsersList());
    }
  }

  @Command(
      name = "delete",
      description = "Delete a user.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv user delete ann")
  static final class Delete extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The user name.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "user delete command requires user name as its argument");
      var request = AuthUserDeleteRequest.newBuilder().setName(arguments.getFirst()).build();
      callAndPrint(
          AuthGrpc.getUserDeleteMethod(), request, "User " + request.getName() + " deleted");
    }
  }

  @Command(
      name = "passwd",
      description = "Change a user's password and invalidate their tokens.",
      footerHeading = "%nExamples:%n",
      footer = {
        "  kontiki kv user passwd ann",
        "  kontiki kv user passwd ann --interactive=false < password-file"
      })
  static final class Passwd extends NewPasswordCommand {
    @Parameters(arity = "0..*", paramLabel = "NAME", description = "The user name.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(arguments, 1, "user passwd command requires user name as its argument");
      String name = arguments.getFirst();
      var _ = options().credentials();
      var request =
          AuthUserChangePasswordRequest.newBuilder()
              .setName(name)
              .setPassword(newPassword(name))
              .build();
      callAndPrint(AuthGrpc.getUserChangePasswordMethod(), request, "Password updated");
    }
  }

  @Command(
      name = "grant-role",
      description = "Grant a role to a user.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv user grant-role ann writer")
  static final class GrantRole extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "USER ROLE", description = "The user and the role.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(
          arguments, 2, "user grant command requires user name and role name as its argument");
      String user = arguments.getFirst();
      String role = arguments.getLast();
      var request = AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
      callAndPrint(
          AuthGrpc.getUserGrantRoleMethod(),
          request,
          "Role " + role + " is granted to user " + user);
    }
  }

  @Command(
      name = "revoke-role",
      description = "Revoke a role from a user.",
      footerHeading = "%nExample:%n",
      footer = "  kontiki kv user revoke-role ann writer")
  static final class RevokeRole extends AbstractKvCommand {
    @Parameters(arity = "0..*", paramLabel = "USER ROLE", description = "The user and the role.")
    private List<String> arguments = List.of();

    @Override
    public void execute() {
      requireArgumentCount(
          arguments, 2, "user revoke-role requires user name and role name as its argument");
      String user = arguments.getFirst();
      String role = arguments.getLast();
      var request = AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build();
      callAndPrint(
          AuthGrpc.getUserRevokeRoleMethod(),
          request,
          "Role " + role + " is revoked from user " + user);
    }
  }
}
