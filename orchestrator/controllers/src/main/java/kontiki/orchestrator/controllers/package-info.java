/** The controllers. Each plans from an immutable snapshot and applies the plan through the API. */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers;
