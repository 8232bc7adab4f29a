/**
 * The {@code kontiki ctl} command and its shared options. Its subcommands are ordinary API clients.
 */
package kontiki.orchestrator.cli;
