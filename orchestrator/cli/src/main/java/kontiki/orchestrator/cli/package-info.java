/** The {@code kontiki ctl} command and its shared options. Subcommands are plain API clients. */
package kontiki.orchestrator.cli;
