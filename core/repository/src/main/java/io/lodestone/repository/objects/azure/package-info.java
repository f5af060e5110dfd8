/** Azure Blob Storage. Start at {@link AzureBackend}. */
package io.lodestone.repository.objects.azure;
