/**
 * The controllers. Each computes a plan from an immutable snapshot, then applies it through the
 * API.
 */
@org.jspecify.annotations.NullMarked
package kontiki.orchestrator.controllers;
