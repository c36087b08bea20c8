local function show(...)
  local texts = {}
  for i = 1, select('#', ...) do
    local value = select(i, ...)
    texts[i] = type(value) == 'string' and '"' .. value .. '"' or tostring(value)
  end
  return (table.concat(texts, ', '):gsub('[^ -~]', function(c) return '\\' .. c:byte() end))
end
