/**
 * Listeners for {@code FlotillaClient.withListener} that record metrics in Micrometer and spans in
 * OpenTelemetry. Each needs only its own library, which the application supplies.
 */
package io.flotilla.telemetry;
