currency: USD
commitments:
  - { instanceType: m5.xlarge, count: 2, pricePerHour: 0.121, region: us-east-1 }
  - { spendPerHour: 0.5, discountPercent: 27 }
