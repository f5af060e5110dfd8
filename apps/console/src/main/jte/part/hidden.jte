@import java.util.Map
@param Map<String, String> values
@for(var entry : values.entrySet())
  <input type="hidden" name="${entry.getKey()}" value="${entry.getValue()}">
@endfor
