/**
 * The Spring Boot starter. It makes the client a bean from {@link FlotillaProperties}, and adds a
 * health indicator, metrics, traces and a cache manager if the application has their libraries. One
 * jar serves Boot 3 and Boot 4.
 *
 * <p>{@link FlotillaNodeAutoConfiguration} starts an embedded node from {@code NodeProperties}, and
 * {@code NodeAvailability} makes it part of the application's readiness and liveness.
 *
 * <p>A {@code FlotillaCache} gets the text of its keys from {@code CacheKeys}, and runs its loaders
 * through {@code SharedLoads}. {@code TestKitGuard} keeps tests away from real clusters.
 */
package io.flotilla.spring;
