calls:
  - { from: shop/web, to: shop/search, stress: 3M }
