/**
 * Converts objects from the API version in which they are stored to the one that an API server
 * serves. Start at {@link io.lodestone.kubernetes.conversion.BuiltInConverter} for built-in types,
 * and at {@link io.lodestone.kubernetes.conversion.CustomResourceDefinition} for custom ones.
 */
package io.lodestone.kubernetes.conversion;
